// Part of Raftlab, under the MIT License (see LICENSE).

#include "serve/greetings.h"

#include <cstdlib>
#include <set>
#include <utility>

#include "absl/strings/str_cat.h"
#include "labgob/labgob.h"
#include "serve/disk/data_folder.h"
#include "serve/say.h"

namespace serve {
namespace {

// `said` has the reasons of earlier refusals. A stranger tries again and again.
std::optional<int> AcceptGreeting(const std::string& greeting, Disk* disk,
                                  std::set<std::string>* said) {
  const auto other = labgob::Decode<Identity>(greeting);
  if (!other.ok()) return std::nullopt;
  Identity own = disk->identity();
  absl::Status status = CheckFellow(own, *other);
  if (absl::IsPermissionDenied(status)) {
    const std::string line = absl::StrCat("refuses a server: ", status.message(), ".");
    if (said->insert(line).second) Say(line);
    return std::nullopt;
  }
  if (status.ok()) {
    LearnFrom(*other, &own);
    disk->SetIdentity(std::move(own));
    status = disk->Sync();
  } else {
    status = LostDiskError(
        own.self, absl::StrCat(disk->folder(), "/", kDiskFile, " ", status.message(), "."));
  }
  if (status.ok()) return other->self;
  Say(std::string(status.message()));
  std::exit(1);
}

}  // namespace

Greetings GreetingsOf(Disk* disk) {
  const auto make = [disk] {
    Identity identity = disk->identity();
    identity.starts.clear();  // only this server needs them, and they have no limit
    return labgob::Encode(identity);
  };
  const auto accept =
      [disk, said = std::make_shared<std::set<std::string>>()](const std::string& greeting) {
        return AcceptGreeting(greeting, disk, said.get());
      };
  return {.make = make, .accept = accept};
}

}  // namespace serve
