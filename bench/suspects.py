# Part of Raftlab, under the MIT License (see LICENSE).
"""The declarations of the reference solutions that do the job of each suspect in tests/*/guesses.h."""

# A name without a class belongs to any class of the lab. A suspect that is a function needs no row.
_RAFT = {
    "the election timer": "RunElectionTimer ResetElectionTimer",
    "the code that starts an election": "StartElection BecomeCandidate StartPreVote VoteRequest AskForVote AskForPreVote",
    "the RequestVote handler": "RequestVote RequestVoteNow IsUpToDate HasLeader",
    "the PreVote handler": "PreVote IsUpToDate HasLeader",
    "the handling of vote replies": "HandleVoteReply AskForVote AskForPreVote HasMajority IsMajorityOf",
    "the code that makes a server leader": "BecomeLeader OfLeader",
    "the code that adopts a newer term": "StepDown",
    "the code that sends AppendEntries": "Lead ReplicateTo CallAppendEntries From",
    "the AppendEntries handler": "AppendEntries HoldsPrevious DescribeConflict MergeEntries FollowCommitIndex",
    "the handling of AppendEntries replies": "HandleAppendReply NextIndexAfter CallAppendEntries",
    "the leader's choice of commitIndex": "AdvanceCommitIndex HasMajority IsMajorityOf",
    "the applier": "ApplyCommitted TakeNextToApply TakeSnapshotToApply HideOwnData",
    "Start()": "Start Append",
    "Snapshot()": "Snapshot CompactThrough",
    "the InstallSnapshot handler": "InstallSnapshot",
    "the code that sends InstallSnapshot": "SendSnapshot CallInstallSnapshot",
    "the code that saves": "Persist PersistentState",
    "the constructor": "Restore",
    "the leader's check of its quorum": "Lead",
    "the leader's part of a transfer": "TransferLeadership FinishTransfer IsHandingOver",
    "the TimeoutNow handler": "TimeoutNow",
    "the code that starts a membership change": "ChangeMembers ReplaceVoters Propose After JointWith CaughtUp",
    "the code that completes a membership change": "ContinueChange",
    "the code that finds the latest members": "MembersAt CurrentMembership",
    "the code that answers a read": "StartRead AwaitReadIndex NoteConfirmation",
}
_SERVICE = {
    "the clerk's retry loop": "CallLeader RetryPut AskGroup Call Ask ChangeServer Transact Clerk::Put Clerk::Get",
    "the handler's wait": "KvServer::Execute Replica::Execute Await Waiting",
    "the code that should end it": "KvServer::Apply Replica::Apply CoordServer::Apply GiveUpWaiting",
    "the handler of requests": "KvServer::Get PutAppend KvServer::Execute Replica::Execute Do",
    "the code that executes an entry": "Apply ApplyKey",
    "the numbering of a client's requests": "Clerk::Clerk Write CtrlClerk::CtrlClerk Call",
    "the code that takes a snapshot": "MaybeSnapshot Save Table KvServer::Apply Replica::Apply",
    "the code that loads a snapshot": "Restore Load KvServer::KvServer Replica::Replica",
    "the service's loop that receives from the apply channel": "KvServer::Apply Replica::Apply CoordServer::Apply",
    "the service's call of Snapshot()": "MaybeSnapshot KvServer::Apply Replica::Apply CoordServer::Apply",
    "the service's reaction to a new term": "FollowConfigs",
    "Raft's Start()": "",
    "Raft's applier": "",
    "the server's Put()": "Server::Put",
    "the code that makes the next configuration": "Changed Balance",
    "the loop that fetches configurations": "FollowConfigs",
    "the adoption of a configuration": "Adopt is_settled",
    "the test whether a shard is served": "IsServed ApplyKey",
    "the code that moves a shard": "MoveShards Fetch Pull Find Drop HaveDeleted",
    "the deletion of a moved shard": "Drop HaveDeleted ShardState::Apply",
    "the leader's watch over silent sessions": "WatchSessions EndSilentSessions",
    "the clerk's keep-alive": "KeepSession",
}
_OF_LAB = {
    "raft": _RAFT,
    "paxos": {
        "the proposer's choice of a value": "ValueToPropose",
        "the proposer's loop": "Propose",
        "the code that tells the others a decision": "Teach",
        "the Prepare handler": "Prepare",
        "the Accept handler": "Accept",
        "the constructor": "Restore",
        "the code that forgets slots": "HearDone FirstKept",
        "the code that saves": "Persist",
    },
    "mapreduce": {
        "the coordinator's choice of a task": "Ask Assign IsFree",
        "the coordinator's record of finished tasks": "Report BeginNextPhase",
        "the coordinator's timeout": "Assign IsFree",
        "the worker's Run()": "Worker::Run Call Execute",
        "the worker's map task": "RunMap IntermediateName",
        "the worker's reduce task": "RunReduce Load IntermediateName",
        "the worker's writing of a file": "Store",
    },
    "storage": {
        "Open()": "Open Repair BodyAt HasRecordBehind",
        "Flush()": "Flush WriteRecord ReplaceFile EncodeChanges MakeRecord",
    },
}


def is_suspected(lab: str, suspects: str, declaration: str) -> bool:
    """`suspects` is the first sentence of a guess, without its full stop."""
    table = _OF_LAB.get(lab, _SERVICE)
    for suspect in suspects.split(", or "):
        is_function = suspect not in table and suspect.endswith("()")
        names = [suspect.removesuffix("()")] if is_function else table[suspect].split()
        if declaration in names or declaration.rpartition("::")[2] in names:
            return True
    return False
