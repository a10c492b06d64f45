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
  const absl::Status status = CheckFellow(own, *other);
  if (absl::IsPermissionDenied(status)) {
    const std::string line = absl::StrCat("refuses a server: ", status.message(), ".");
    if (said->insert(line).second) Say(line);
    return std::nullopt;
  }
  if (!status.ok()) {
    const std::string sentence =
        absl::StrCat(disk->folder(), "/", kDiskFile, " ", status.message(), ".");
    Say(std::string(LostDiskError(own.self, sentence).message()));
    std::exit(1);
  }
  LearnFrom(*other, &own);
  disk->SetIdentity(std::move(own));
  return other->self;
}

}  // namespace

Greetings GreetingsOf(DiskThread* disk) {
  const auto make = [disk] {
    Identity identity;
    disk->Use([&identity](const Disk* own) { identity = own->identity(); });
    identity.starts.clear();  // only this server needs them, and they have no limit
    return labgob::Encode(identity);
  };
  const auto accept =
      [disk, said = std::make_shared<std::set<std::string>>()](const std::string& greeting) {
        std::optional<int> from;
        disk->Use([&](Disk* own) { from = AcceptGreeting(greeting, own, said.get()); });
        return from;
      };
  return {.make = make, .accept = accept};
}

}  // namespace serve
