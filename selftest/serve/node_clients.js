// Part of Raftlab, under the MIT License (see LICENSE).
//
//   node node_clients.js redis|ioredis PORT
//
// Uses a client of npm with its default settings.

/* global require, process */
const assert = require("assert");
const [library, port] = [process.argv[2], Number(process.argv[3])];

function fail(error) {
  console.error(error);
  process.exit(1);
}

function connect() {
  if (library === "ioredis") return new (require("ioredis"))(port, "127.0.0.1").on("error", fail);
  return require("redis").createClient({ url: `redis://127.0.0.1:${port}` }).on("error", fail).connect();
}

async function main() {
  const client = await connect();
  assert.strictEqual(await client.get(library), null);
  assert.strictEqual(await client.set(library, ""), "OK");
  assert.strictEqual(await client.get(library), "");
  assert.deepStrictEqual(await Promise.all(["a", "ä", "c"].map((text) => client.append(library, text))), [1, 3, 4]);
  await assert.rejects(client.incr(library), /unknown command/);
  await assert.rejects(client.multi().set(library, "1").set(library, "2").exec());
  assert.strictEqual(await client.get(library), "aäc");
  assert.deepStrictEqual([await client.del(library), await client.del(library)], [1, 0]);
  assert.strictEqual(await client.quit(), "OK");
}

main().catch(fail);
