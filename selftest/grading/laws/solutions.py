# Part of Raftlab, under the MIT License (see LICENSE).
"""The few solutions of lab 1 that all students choose from. They share most files, so there is little to compile."""

from pathlib import Path

Files = dict[str, str]

_LAB = Path(__file__).resolve().parents[3] / "kvserver"
_REFERENCE = {f"kvserver/{name}": (_LAB / name).read_text()
              for name in ("messages.h", "server.h", "server.cc", "clerk.h", "clerk.cc")}

# Late work that resembles the reference is treated specially, so the others have their own text.
_SERVER = """#include "kvserver/server.h"
#include "labrpc/labrpc.h"
kvserver::Server::Server() {
  labrpc::Service calls("KvServer");
  calls.Handle("Put", this, &Server::Put);
  calls.Handle("Get", this, &Server::Get);
  labrpc::Serve(calls);
}
kvserver::GetReply kvserver::Server::Get(const GetArgs& get) {
  sim::MutexLock guard(&mu_);
  if (!entries_.contains(get.key)) return {Error::kNoKey};
  return {Error::kOk, entries_[get.key].value, entries_[get.key].version};
}
kvserver::PutReply kvserver::Server::Put(const PutArgs& put) {
  sim::MutexLock guard(&mu_);
  if (put.version != 0 && !entries_.contains(put.key)) return {Error::kNoKey};
  Entry& entry = entries_[put.key];
  if (entry.version != put.version) return {Error::kVersion};
  entry = {put.value, put.version + 1};
  return {Error::kOk};
}
"""
_CLERK = """#include "kvserver/clerk.h"
kvserver::GetReply kvserver::Clerk::Get(const std::string& name) {
  for (;;) {
    if (auto answer = server_.Call<GetReply>("KvServer.Get", GetArgs{name})) return *answer;
  }
}
kvserver::Error kvserver::Clerk::Put(const std::string& name, const std::string& text, int64_t seen) {
  for (bool is_first = true;; is_first = false) {
    const auto answer = server_.Call<PutReply>("KvServer.Put", PutArgs{name, text, seen});
    if (answer) return !is_first && answer->error == Error::kVersion ? Error::kMaybe : answer->error;
  }
}
"""
_RIGHT = _REFERENCE | {"kvserver/server.cc": _SERVER, "kvserver/clerk.cc": _CLERK}

SOLUTIONS: dict[str, Files] = {
    "right": _RIGHT,
    "cuts values": _RIGHT | {"kvserver/server.cc": _SERVER.replace("{put.value,", "{put.value.c_str(),")},
    "invents keys": _RIGHT | {"kvserver/server.cc": _SERVER.replace("put.version != 0 &&", "put.version < 0 &&")},
    "incomplete": {"kvserver/clerk.cc": _CLERK},
    "copied": _REFERENCE,
}
