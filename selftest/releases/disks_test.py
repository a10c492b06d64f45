#!/usr/bin/env python3
# Part of Raftlab, under the MIT License (see LICENSE).
"""./lab serve starts from the disks of an earlier release, and has their keys."""

import re
import signal
import subprocess
import unittest
import urllib.request

from sample_case import BUILD, SampleCase, files_of

from selftest.serve.cluster import PAGE_PORT, free_port

SERVE = BUILD / "serve/raftlab_serve"
PORT = free_port()


class DisksTest(SampleCase):
    def start(self, *options):
        """Starts a cluster, and waits until it has its leaders."""
        cluster = subprocess.Popen([SERVE, "--port", str(PORT), *options], stderr=subprocess.PIPE, text=True)
        self.addCleanup(cluster.stderr.close)
        self.addCleanup(cluster.wait)
        self.addCleanup(cluster.send_signal, signal.SIGINT)
        said = ""
        for line in cluster.stderr:
            said += line
            if ("?token=" if "--page" in options else "Your servers run") in line:
                self.said = said
                return cluster
        self.fail(said)

    def ask(self, *words):
        return self.expect(0, "timeout", "120", "redis-cli", "-p", str(PORT), *words).rstrip("\n")

    def test_lab_3(self):
        self.start("--data", self.unpack("disks-0218729"), "--page")
        [token] = re.findall(r"\?token=\w+", self.said)
        self.assertEqual(self.ask("get", "early"), "in the snapshot")
        self.assertEqual(self.ask("get", "late"), "in the log")
        self.assertEqual(self.ask("append", "late", "!"), "11")
        request = urllib.request.Request(f"http://127.0.0.1:{PORT + PAGE_PORT}/run{token}", headers={"X-Raftlab": "1"})
        with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(request, timeout=120) as page:
            self.assertIn(b"leads term", page.read())

    def test_lab_4(self):
        self.start("--data", self.unpack("disks-0218729"), "--lab", "4")
        self.assertEqual(self.ask("get", "early"), "in the snapshot")
        self.assertEqual(self.ask("get", "late"), "in the log")

    def test_lab_5(self):
        self.start("--data", self.unpack("disks-0218729"), "--lab", "5")
        self.assertEqual(self.ask("get", "/early"), "in the snapshot")
        self.assertEqual(self.ask("get", "/late"), "in the log")

    def test_all_keys_of_other_cluster_sizes_survive_two_starts(self):
        for sample in ("disks-89ad6835", "disks-2"):
            disks = self.unpack(sample)
            for lab, servers in [(3, 5), (3, 5), (4, 1), (5, 3)]:
                cluster = self.start("--data", disks, "--lab", str(lab), "--servers", str(servers))
                wanted = {"early": "in the snapshot", "late": "in the log", **{f"key{i}": f"{i} " * 2000 for i in range(40)}}
                commands = "".join(f"get {'/' * (lab == 5)}{key}\n" for key in wanted)
                found = subprocess.check_output(["redis-cli", "-p", str(PORT)], input=commands, text=True, timeout=120)
                self.assertTrue(found.splitlines() == list(wanted.values()), f"{sample}, lab {lab}: {found[:200]}")
                cluster.send_signal(signal.SIGINT)
                cluster.wait()

    def test_other_members_are_refused(self):
        disks = self.unpack("disks-0218729")
        before = files_of(disks / "lab3")
        said = self.expect(2, "timeout", "120", SERVE, "--port", str(PORT), "--data", disks, "--servers", "5")
        self.assertIn("has disks up to n2", said)
        self.assertEqual(files_of(disks / "lab3"), before)

    def test_an_unknown_format_is_refused_and_untouched(self):
        disks = self.unpack("disks-0218729")
        for saved in disks.glob("lab3/*/saved"):
            saved.write_bytes(b"a later format\n" + saved.read_bytes())
        before = files_of(disks / "lab3")
        self.assertIn("saved", self.expect(3, "timeout", "120", SERVE, "--port", str(PORT), "--data", disks))
        self.assertIn("saved", self.expect(3, "timeout", "120", SERVE, "--port", str(PORT), "--data", disks, "--fresh"))
        self.assertEqual(files_of(disks / "lab3"), before)


if __name__ == "__main__":
    unittest.main()
