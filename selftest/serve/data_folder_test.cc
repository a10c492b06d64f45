// Part of Raftlab, under the MIT License (see LICENSE).

#include "serve/disk/data_folder.h"

#include <functional>
#include <map>
#include <string>
#include <vector>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "absl/strings/str_cat.h"
#include "selftest/serve/memory_files.h"
#include "selftest/serve/old_disk.h"

namespace serve {
namespace {

StartPlan Local(int servers = 3, int lab = 3, const std::string& data = "/home/data") {
  StartPlan plan = {.data = data, .lab = lab, .servers = servers, .members = servers};
  for (int server = 0; server < servers; ++server) plan.here.insert(server);
  return plan;
}

StartPlan OnHost(int self, const std::string& data = "/home/data") {
  StartPlan plan = Local(3, 3, data);
  plan.hosts = {"ada", "bob", "eve"};
  plan.here = {self};
  return plan;
}

StartPlan Fresh(StartPlan plan) {
  plan.fresh = true;
  return plan;
}

std::string PathOf(int server, const std::string& lab = "/home/data/lab3") {
  return absl::StrCat(lab, "/n", server, "/saved");
}

class DataFolderTest : public ::testing::Test {
 protected:
  DataFolder FolderFor(const StartPlan& plan) {
    return {&files_, plan, [this] { return ++last_random_; }};
  }

  // Starts the servers, lets them meet, and lets each append an "x". Returns their states.
  std::string Run(const StartPlan& plan) {
    DataFolder folder = FolderFor(plan);
    if (const absl::Status status = folder.Prepare(); !status.ok())
      return std::string(status.message());
    std::vector<Disk> disks;
    for (const int server : plan.here) {
      if (!plan.without.contains(server)) disks.push_back(folder.Open(server).value());
    }
    std::string states;
    for (Disk& disk : disks) {
      Identity own = disk.identity();
      for (const Disk& other : disks) {
        if (&other == &disk) continue;
        EXPECT_TRUE(CheckFellow(own, other.identity()).ok());
        LearnFrom(other.identity(), &own);
      }
      disk.SetIdentity(own);
      disk.Save({.state = DeltaOf(disk.state(), disk.state() + "x")});
      EXPECT_TRUE(disk.Sync().ok());
      states += disk.state() + " ";
    }
    return states;
  }

  void ExpectRefusal(const StartPlan& plan, const std::string& words) {
    const auto before = files_.Everything();
    EXPECT_THAT(Run(plan), testing::HasSubstr(words));
    EXPECT_TRUE(files_.Everything() == before) << "the refused start has changed files: " << words;
  }

  void PutOldDisks(int servers) {
    for (int server = 0; server < servers; ++server) {
      ASSERT_TRUE(MakeFolders(&files_, absl::StrCat("/home/data/lab3/n", server)).ok());
      files_.Put(PathOf(server), OldDisk({absl::StrCat(server)}));
    }
  }

  Identity IdentityAt(const std::string& path) { return *ParseDisk(files_.At(path))->identity; }

  MemoryFiles files_;
  uint64_t last_random_ = 0;
};

TEST_F(DataFolderTest, AllNewFoldersAreSynced) {
  ASSERT_TRUE(FolderFor(Local()).Prepare().ok());
  EXPECT_THAT(files_.unsynced_folders, testing::IsEmpty());
}

TEST_F(DataFolderTest, OtherMembersAreRefused) {
  EXPECT_EQ(Run(Local()), "x x x ");
  ExpectRefusal(Local(5), "--servers 3");
  ExpectRefusal(Local(1), "--servers 3");
  ExpectRefusal(OnHost(0), "no --hosts");
  EXPECT_EQ(Run(Local()), "xx xx xx ");
}

TEST_F(DataFolderTest, OtherHostsAreRefusedUnlessTheyHaveMoved) {
  EXPECT_EQ(Run(OnHost(0)), "x ");
  ExpectRefusal(Local(), "--hosts ada,bob,eve");
  StartPlan plan = OnHost(0);
  plan.hosts[2] = "zoe";
  ExpectRefusal(plan, "--moved");
  plan.moved = true;
  EXPECT_EQ(Run(plan), "xx ");
  ExpectRefusal(OnHost(0), "--hosts ada,bob,zoe");
}

TEST_F(DataFolderTest, MachinesShareAFolderButReplaceNoDisk) {
  EXPECT_EQ(Run(OnHost(0)), "x ");
  StartPlan both = OnHost(0);
  EXPECT_EQ(Run(OnHost(1)), "x ");
  both.here.insert(1);
  EXPECT_EQ(Run(both), "xx xx ");
  files_.RemoveAll("/home/data/lab3/n1");
  ExpectRefusal(OnHost(1), "but not that of n1");
}

TEST_F(DataFolderTest, AWrongDiskIsRefusedAndTheOthersGoOn) {
  for (const int server : {0, 2}) {
    Run(Fresh(Local()));
    Run(Local(3, 5));
    Run(Local(3, 3, "/other"));
    const std::string path = PathOf(server);
    const std::string old_copy = files_.At(path);
    Run(Local());
    DataFolder running = FolderFor(Local());
    ASSERT_TRUE(running.Prepare().ok());
    const std::string right = files_.At(path);
    const std::map<std::string, std::string> wrong = {
        {"is empty", ""},
        {"is cut short", right.substr(0, right.size() - 1)},
        {"is damaged", right.substr(0, right.size() - 1) + "?"},
        {"has an unknown format", std::string(right.size(), '\0')},
        {"is the disk of n1", files_.At(PathOf(1))},
        {"is a disk of lab 5", files_.At(PathOf(server, "/home/data/lab5"))},
        {"is a disk of another cluster", files_.At(PathOf(server, "/other/lab3"))},
        {"is not the disk that the cluster knows", OldDisk({"from elsewhere"})},
        {"is an old copy", old_copy}};
    const auto expect_refusals = [&](const std::string& words) {
      ExpectRefusal(Local(), absl::StrCat(path, " ", words));
      ExpectRefusal(Local(), absl::StrCat("--without ", server));
      EXPECT_THAT(running.Open(server).status().message(), testing::HasSubstr(words));
    };
    for (const auto& [words, bytes] : wrong) {
      files_.Put(path, bytes);
      expect_refusals(words);
    }
    files_.RemoveAll(path);
    expect_refusals("is missing");
    files_.RemoveAll(path.substr(0, path.rfind('/')));
    expect_refusals("is missing");
    StartPlan plan = Local();
    plan.without = {server};
    EXPECT_EQ(Run(plan), "xxx xxx ");
  }
}

TEST_F(DataFolderTest, TheOnlyDiskIsNotReplaced) {
  Run(Local(1));
  files_.RemoveAll(PathOf(0));
  ExpectRefusal(Local(1), "is missing");
}

TEST_F(DataFolderTest, APeerKnowsANewDiskAndAnOldCopy) {
  Run(OnHost(0, "/ada"));
  Run(OnHost(1, "/bob"));
  Identity ada = IdentityAt(PathOf(0, "/ada/lab3"));
  const Identity old_copy = IdentityAt(PathOf(1, "/bob/lab3"));
  Run(OnHost(1, "/bob"));
  const Identity bob = IdentityAt(PathOf(1, "/bob/lab3"));
  LearnFrom(bob, &ada);
  EXPECT_TRUE(CheckFellow(bob, ada).ok() && CheckFellow(ada, bob).ok());
  EXPECT_TRUE(absl::IsDataLoss(CheckFellow(old_copy, ada)));
  Run(Fresh(OnHost(1, "/bob")));
  const Identity new_bob = IdentityAt(PathOf(1, "/bob/lab3"));
  EXPECT_TRUE(absl::IsDataLoss(CheckFellow(new_bob, ada)));
  EXPECT_TRUE(absl::IsPermissionDenied(CheckFellow(ada, new_bob)));
  // The third server has met only the new disk, so it is in another cluster, too.
  Run(OnHost(2, "/eve"));
  Identity eve = IdentityAt(PathOf(2, "/eve/lab3"));
  LearnFrom(new_bob, &eve);
  EXPECT_TRUE(absl::IsPermissionDenied(CheckFellow(ada, eve)));
}

TEST_F(DataFolderTest, FreshForgetsAllServers) {
  Run(Local(5));
  EXPECT_EQ(Run(Fresh(Local())), "x x x ");
  EXPECT_FALSE(files_.entries.contains("/home/data/lab3/n4"));
}

TEST_F(DataFolderTest, AnUnknownFormatIsNeverOverwritten) {
  Run(Local());
  files_.Put(PathOf(1), "raftlab-disk-3\nmore");
  ExpectRefusal(Fresh(Local()), "unknown format");
  files_.RemoveAll(PathOf(1));
  files_.Put("/home/data/lab3/n1/log-1", "");
  ExpectRefusal(Fresh(Local()), "unknown files");
  for (const char* name : {"n0", "n1", "n2"})
    files_.RemoveAll(absl::StrCat("/home/data/lab3/", name));
  files_.Put("/home/data/lab3/cluster.db", "");
  ExpectRefusal(Fresh(Local()), "unknown files");
  ExpectRefusal(Local(), "unknown files");
}

TEST_F(DataFolderTest, OldFoldersShowTheirMembers) {
  PutOldDisks(3);
  ExpectRefusal(Local(5), "has disks up to n2");
  ExpectRefusal(Local(2), "has disks up to n2");
  files_.Put(PathOf(1), "");
  ExpectRefusal(Local(), "is empty");
  files_.RemoveAll("/home/data/lab3/n1");
  ExpectRefusal(Local(), "is missing");
}

TEST_F(DataFolderTest, AStartMayFailAtEachChange) {
  for (const bool is_old : {false, true}) {
    for (int changes = 0, failures = 0; failures == changes; ++changes) {
      files_ = MemoryFiles();
      if (is_old) PutOldDisks(3);
      files_.changes_left = changes;
      failures += FolderFor(Local()).Prepare().ok() ? 0 : 1;
      files_.changes_left = -1;
      ASSERT_EQ(Run(Local()), is_old ? "0x 1x 2x " : "x x x ") << "after " << changes << " changes";
    }
  }
}

TEST_F(DataFolderTest, AClusterIsNewUntilItHasBegun) {
  Run(Local());
  EXPECT_TRUE(FolderFor(Local()).is_new());
  ASSERT_TRUE(FolderFor(Local()).NoteBegun().ok());
  Run(Local());
  EXPECT_FALSE(FolderFor(Local()).is_new());
}

}  // namespace
}  // namespace serve
