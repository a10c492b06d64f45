# Part of Raftlab, under the MIT License (see LICENSE).
"""The stages of the reference solution's lines.

The solution is between #if LAB_SOLUTION and its #else or #endif in FILES, which students write. A block belongs to the
stage that its skeleton names ("Your code here (2A; ...)"). If it names several stages, it belongs to the first. If it
names none, it belongs to the first stage in which students edit the file. There are exceptions:

  LATER   maps the beginning of a statement to the stage that adds it to an earlier stage's function
  PARTS   maps the beginning of a line to the stage of the lines from there on, only for the counts on the pages
"""

import json
import pathlib
import re

ROOT = pathlib.Path(__file__).resolve().parents[2]
# The labs' manifests, by name; each has the name of its folder, too.
LABS = sorted(({**json.loads(path.read_text(encoding="utf-8")), "folder": path.parent.name}
               for path in ROOT.glob("*/lab.json")), key=lambda lab: lab["lab"])
STAGES = [stage["name"] for lab in LABS for stage in lab["stages"]]
# Maps each file that students edit to the stage from which on they do.
FILES = {f"{lab['folder']}/{name}": stage["name"] for lab in LABS for stage in lab["stages"]
         for name in stage["edited"]}
LATER = {
    "if (reply.success) {": "2B",  # to } else { ... }
    "const Log& log = persistent_.log;\nAppendEntriesReply reply{": "2B",
    "if (!HoldsPrevious(args)) {": "2B",
    "if (MergeEntries(args)) Persist();": "2B",
    "const int64_t last_new = ": "2B",
    "const int64_t commit = ": "2B",
    "if (commit > commit_index_) {": "2B",
    "int64_t FirstOfTermAt(": "2B",
    "int64_t LastOfTerm(": "2B",
    "void TruncateFrom(": "2B",
    "int64_t Log::FirstOfTermAt(": "2B",
    "int64_t Log::LastOfTerm(": "2B",
    "void Log::TruncateFrom(": "2B",
    "Persist();": "2C",
    "if (previous < log.snapshot_index) {": "2D",
    "if (args.prev_log_index <= log.snapshot_index) return true;": "2D",
    "if (index <= log.snapshot_index) continue;": "2D",
    "if (last_applied_ < log.snapshot_index) {": "2D",
    "commit_index_ = persistent_.log.snapshot_index;": "2D",
    "last_applied_ = persistent_.log.snapshot_index;": "2D",
    "void CompactThrough(": "2D",
    "void Log::CompactThrough(": "2D",
    "if (options_.steady && HasLeader()) {": "2E",
    "if (options_.steady && !ReachesMajority()) return StepDown(term);": "2E",
    "leader_heard_ = ": "2E",
    "answered_.assign(": "2E",
    "answered_[peer] = ": "2E",
    "transfer_ends_ = absl::InfinitePast();": "2E",
    "FinishTransfer();": "2E",
    "others.merge(LatestMembers().learners);": "2F",
    "if (IsOut()) ": "2F",
    "if (!LatestMembers().voters.contains(successor)) return false;": "2F",
    "if (options_.founders.has_value()) snapshot.insert(": "2F",
    "others.merge(LatestMembers().old_voters);": "2G",
    "if (!members.old_voters.empty() && !is_majority_of(members.old_voters)) return false;": "2G",
    "if (!LatestMembers().old_voters.empty()) Adopt(": "2G",
    "EndJointPhase();": "2G",
    "const absl::Time sent = sim::Now();": "2H",
    "confirmed_[peer] = ": "2H",
    "answer_came_.WakeAll();": "2H",
    "if (msg.kind == raft::ApplyMsg::Kind::kSnapshot) {": "3B",
    "std::optional<Event> EventOf(": "5C",
    "Reply Await(": "5C",
    "Reply CoordServer::Await(": "5C",
    "service.Handle(\"Await\", ": "5C",
    "std::vector<Fired> EventsOf(": "5C",
    "std::vector<Fired> CoordServer::EventsOf(": "5C",
    "reply.events = EventsOf(args.watches);\nreturn": "5C",
    "for (size_t i = 0; i < answers.size(); ++i) {\nif (operations[i].watch)": "5C",
    "for (const Fired& fired : reply->events) Tell(fired);": "5C",
    "void SetWatch(": "5C",
    "void Clerk::SetWatch(": "5C",
    "void Tell(": "5C",
    "void Clerk::Tell(": "5C",
    "if (request.ends) {": "5B",
    "void KeepSession(": "5B",
    "void Clerk::KeepSession(": "5B",
    "sim::Go(\"keep session\", ": "5B",
    "sim::Go(\"sessions\", ": "5B",
    "constexpr absl::Duration kLookInterval": "5B",
    "{\nsim::MutexLock lock(&turn_mu_);": "5B",
    "sim::MutexLock lock(&turn_mu_);\nis_writing_ = false;": "5B",
    "is_writing_ = false;": "5B",
    "turn_ended_.WakeOne();": "5B",
    "// ---- Sessions. ----": "5B",
    "void WatchSessions(": "5B",
    "void CoordServer::WatchSessions(": "5B",
    "std::vector<Request> EndSilentSessions(": "5B",
    "std::vector<Request> CoordServer::EndSilentSessions(": "5B",
    "absl::Time lasts_until() const": "5D",
    "const absl::Time sent = ": "5D",
    "if (!answers.empty() && answers[0].code != Code::kSessionEnded) lasts_until_ = ": "5D",
    "constexpr size_t kMostSteps": "5D",
    "service.Handle(\"Fetch\", ": "5D",
    "if (raft_ == nullptr) {": "5D",
    "// ---- Observers. ----": "5D",
    "FetchReply Fetch(": "5D",
    "FetchReply CoordServer::Fetch(": "5D",
    "void FetchSteps(": "5D",
    "void CoordServer::FetchSteps(": "5D",
    "state_.index = msg.index;": "5D",
    "steps_.push_back(msg);": "5D",
    "if (steps_.size() > kMostSteps)": "5D",
    "MaybeSnapshot(msg.index);": "3B",
    "Save();": "PB",
    "Restore();": "PB",
    "if (args.slot < FirstKept()) return": "PB",
    "HearDone(args.done);": "PB",
    "#include \"shardkv/transaction_server.h\"": "4C",
    "std::unique_ptr<TransactionServer>": "4C",
    "transactions_ = std::make_unique": "4C",
    "constexpr absl::Duration kFirstPause": "4C",
    "constexpr absl::Duration kLongestPause": "4C",
    "std::vector<int> ServersOf(": "4C",
    "std::vector<int> ShardClerk::ServersOf(": "4C",
    "kTransaction,": "4C",
    "case ShardCommand::Kind::kTransaction": "4C",
    "if (state_.transactions.IsLocked(": "4C",
    "std::string ApplyTransaction(": "4C",
    "std::string ShardState::ApplyTransaction(": "4C",
    "state_.transactions.Learn(": "4D",
    "if (!IsServed(ShardOf(command.key, ": "4D",
    "if (state_.next.has_value()) ": "4D",
    "if (vote.answer == Vote::Answer::kLocked) transactions.RememberElder(": "4D",
    "if (!state_.transactions.prepared.empty()) {": "4D",
    "state_.next.reset();": "4D",
    "if (before == gid_) shard.data.transactions = ": "4D",
    "if (MustYield(part)) ": "4D",
    "if (is_committed && elder.has_value() ": "4D",
    "auto birth() const": "4D",
    "void Learn(": "4D",
    "void TransactionState::Learn(": "4D",
    "bool MustYield(": "4D",
    "bool TransactionState::MustYield(": "4D",
    "void RememberElder(": "4D",
    "void TransactionState::RememberElder(": "4D",
}
PARTS = {
    "if (!reply.has_value()) continue;": "1B",
    "constexpr int64_t kMostEntries": "2B",
    "int64_t conflict_term = 0;": "2B",
    "BOOST_DESCRIBE_STRUCT(AppendEntriesReply": "2B",
    "struct Log {": "2B",
    "BOOST_DESCRIBE_STRUCT(Log": "2B",
    "struct PersistentState {": "2A",
    "int64_t commit_index_ ": "2B",
    "Role role_": "2A",
    "sim::CondVar commit_advanced_": "2B",
    "std::set<int> votes_": "2A",
    "std::vector<int64_t> next_index_": "2B",
    "const LogEntry& Log::At": "2B",
    "absl::Time leader_heard_": "2E",
    "std::map<int, absl::Time> confirmed_": "2H",
    "struct Attempt {": "4C",
    "bool is_closed_ = ": "5B",
    "std::vector<Watch> watches_;": "5C",
    "absl::Time lasts_until_ = ": "5D",
    "struct News {": "5B",
    "std::deque<raft::ApplyMsg> steps_": "5D",
    "struct FetchArgs {": "5D",
}


def blocks(text):
    """Yields the solution's blocks as (lines of the solution, lines of the skeleton)."""
    inside = None
    for line in text.splitlines():
        if line == "#if LAB_SOLUTION":
            inside = ([], [])
            part = 0
        elif inside is not None and line == "#else":
            part = 1
        elif inside is not None and line == "#endif":
            yield inside
            inside = None
        elif inside is not None:
            inside[part].append(line)


def skeleton_of(text):
    """Returns the text as students receive it."""
    kept, part = [], None
    for line in text.splitlines():
        if line == "#if LAB_SOLUTION":
            part = "solution"
        elif part == "solution" and line == "#else":
            part = "skeleton"
        elif part is not None and line == "#endif":
            part = None
        elif part != "solution":
            kept.append(line)
    return "\n".join(kept) + "\n"


def of_lab(name, table):
    """Returns the rows of LATER or PARTS that are about the lab of this file."""
    return {start: stage for start, stage in table.items() if stage[:-1] == FILES[name][:-1]}


def added_later(lines, later):
    """Maps the indices of lines to stages, for the statements in `later` with the comments above them."""
    stages = {}
    for i, line in enumerate(lines):
        rest = "\n".join(line.strip() for line in lines[i:])
        stage = next((stage for start, stage in later.items() if rest.startswith(start)), None)
        if stage is None:
            continue
        begin, end = i, i + 1
        while begin > 0 and lines[begin - 1].strip().startswith("//"):
            begin -= 1
        indent = " " * (len(line) - len(line.lstrip()))
        while end < len(lines) and lines[end].startswith((indent + " ", indent + "}")):
            end += 1
        stages |= dict.fromkeys(range(begin, end), stage)
    return stages


def solution_of(name, stage):
    """Returns the file as our solution has it after this stage.

    A function that a later stage begins is as in the skeleton. The types and fields of later stages are there."""
    later = of_lab(name, LATER)
    is_later = {s: STAGES.index(s) > STAGES.index(stage) for s in STAGES}
    text = re.sub(r"^.*LAB_GUIDE (begin|end).*\n", "", (ROOT / name).read_text(encoding="utf-8"), flags=re.M)

    def cut(block):
        solution, skeleton = block.group(1).splitlines(), (block.group(2) or "").splitlines()
        named = [s for s in STAGES if re.search(rf"\b{s}\b", "\n".join(skeleton))]
        if named and is_later[named[0]]:
            return "".join(f"{line}\n" for line in skeleton)
        added = added_later(solution, later)
        kept = [line for i, line in enumerate(solution) if i not in added or not is_later[added[i]]]
        # "if (MergeEntries(args)) Persist();" becomes "MergeEntries(args);", since the condition may do something.
        for start in (start for start, s in later.items() if is_later[s]):
            kept = [re.sub(rf"^( *)if \((.*)\) {re.escape(start)}", r"\1\2;", line) for line in kept]
        return "".join(f"{line}\n" for line in kept)

    text = re.sub(r"^#if LAB_SOLUTION\n(.*?)(?:^#else\n(.*?))?^#endif\n", cut, text, flags=re.M | re.S)
    return re.sub(r"\n{3,}", "\n\n", text)


def lines_by_stage():
    """Maps each stage to its number of lines, without empty lines and comments."""
    counts = dict.fromkeys(STAGES, 0)
    for name, first in FILES.items():
        stages = [stage for stage in STAGES if stage[:-1] == first[:-1]]
        for solution, skeleton in blocks((ROOT / name).read_text(encoding="utf-8")):
            named = set(re.findall(rf"\b({'|'.join(stages)})\b", "\n".join(skeleton)))
            stage = min(named, default=first)
            added = added_later(solution, of_lab(name, LATER))
            for i, line in enumerate(solution):
                code = line.strip()
                if not code or code.startswith("//"):
                    continue
                if len(named) != 1:
                    stage = next((s for start, s in of_lab(name, PARTS).items() if code.startswith(start)), stage)
                counts[max(stage, added.get(i, stage), key=STAGES.index)] += 1
    return counts


def about(count):
    """Rounds to tens, because the number is a hint and not a target."""
    return 10 * round(count / 10)
