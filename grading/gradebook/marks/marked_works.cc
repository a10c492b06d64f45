// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/gradebook/marks/marked_works.h"

#include <algorithm>
#include <optional>
#include <set>
#include <tuple>

#include "absl/strings/str_join.h"
#include "grading/submissions/crypto.h"

namespace grading {
namespace {

// A hand-in with a file for one document.
struct Delivery {
  HandedDocument document;
  std::optional<int64_t> number;  // as in its receipt
  std::optional<UnixTime> graded;

  auto moment() const { return std::tie(document.time, number); }
  // As with versions, the digest only makes the order total.
  bool operator<(const Delivery& other) const {
    return std::tie(document.time, number, graded, document.file.sha256) <
           std::tie(other.document.time, other.number, other.graded, other.document.file.sha256);
  }
};

std::optional<Delivery> DeliveryIn(const StoredResult& result, const Receipt& receipt,
                                   const std::string& name) {
  const auto file = std::ranges::find(receipt.documents, name, &TakenDocument::name);
  if (file == receipt.documents.end()) return std::nullopt;
  return Delivery{
      {*file, result.submission, receipt.time.value_or(0)}, receipt.number, result.graded};
}

// Chooses the documents of one student in one assignment.
class DocumentChooser {
 public:
  // `counted` has the versions that count, the last stage first.
  DocumentChooser(const Assignment& assignment, const std::vector<const Choice*>& counted,
                  const std::vector<StoredResult>& results, const Assignments& assignments)
      : assignment_(assignment), counted_(counted), results_(results), assignments_(assignments) {}

  // Adds the file that counts. A newer one from another hand-in follows it, because a student who has
  // forgotten a document often hands it in late, with the same code.
  void Add(const std::string& name, std::vector<HandedDocument>* documents) const {
    const std::optional<Delivery> last = LastOwn(name);
    const std::optional<Delivery> chosen = Choose(name, last);
    documents->push_back(chosen ? chosen->document : HandedDocument{.file = {.name = name}});
    if (!last || last->document.file.sha256 == documents->back().file.sha256) return;
    const bool is_draft =
        chosen && !chosen->document.is_missing() && last->moment() < chosen->moment();
    if (is_draft) return;
    documents->push_back(last->document);
    documents->back().counts = false;
  }

 private:
  bool Has(const std::string& stage) const {
    return std::ranges::count(assignment_.stages, stage) > 0;
  }

  // A stage may come again with a later assignment, whose document may have the same name.
  bool IsOwn(Receipt receipt) const {
    assignments_.Label(&receipt);
    return Has(receipt.assignment);
  }

  // The last usable file that was handed in for this assignment, up to that receipt if there is one.
  std::optional<Delivery> LastOwn(const std::string& name, const Receipt* until = nullptr) const {
    const auto moment = [](const Receipt& it) { return std::tie(it.time, it.number); };
    std::optional<Delivery> last;
    for (const StoredResult& result : results_) {
      if (!Has(result.stage())) continue;
      for (const Receipt& receipt : result.receipts) {
        if (until != nullptr && moment(receipt) > moment(*until)) continue;
        const std::optional<Delivery> it = DeliveryIn(result, receipt, name);
        if (it && !it->document.is_missing() && IsOwn(receipt)) last = std::max(last, it);
      }
    }
    return last;
  }

  std::optional<Delivery> Choose(const std::string& name,
                                 const std::optional<Delivery>& last_own) const {
    const auto is_own = [&](const Choice* it) { return Has(it->receipt.assignment); };
    const bool has_own = std::ranges::any_of(counted_, is_own);
    if (!has_own && last_own) return last_own;
    for (const Choice* version : counted_) {
      if (has_own && !is_own(version)) continue;
      if (auto it = DeliveryIn(*version->result, version->receipt, name)) return it;
    }
    // An upload without the document does not remove it.
    std::optional<Delivery> earlier;
    for (const Choice* version : counted_) {
      if (is_own(version)) earlier = std::max(earlier, LastOwn(name, &version->receipt));
    }
    return earlier;
  }

  const Assignment& assignment_;
  const std::vector<const Choice*>& counted_;
  const std::vector<StoredResult>& results_;
  const Assignments& assignments_;
};

}  // namespace

// Stages with the same files give one digest, so a mark stays when a further stage of the same upload is graded.
std::string DigestOfWork(const std::vector<const Choice*>& counted,
                         const std::vector<HandedDocument>& documents) {
  std::set<std::string> digests;
  for (const Choice* version : counted) digests.insert(version->result->digest);
  for (const HandedDocument& document : documents) digests.insert(document.file.sha256);
  digests.erase("");
  // The punctual version's digest also covers a late document, because its report shows that document.
  if (!counted.empty() && counted.front()->is_for_document) digests.insert("late document");
  if (digests.empty()) return "none";
  return digests.size() == 1 ? *digests.begin() : Sha256Hex(absl::StrJoin(digests, " "));
}

MarkedWork WorkToMark(const CellFacts& facts, const std::vector<const Choice*>& counted,
                      const Assignments& assignments) {
  MarkedWork work = {.assignment = facts.assignment->name};
  if (!counted.empty()) {
    work.stage = counted.front()->result->stage();
    work.late_percent = counted.front()->late_percent;
  }
  if (const Marking* marking = facts.marking) {
    const DocumentChooser chooser(*facts.assignment, counted, facts.student->results, assignments);
    for (const std::string& name : marking->documents) chooser.Add(name, &work.documents);
    for (const MarkedPart& part : marking->parts) work.marks.push_back({part.name, part.points});
  }
  work.files = DigestOfWork(counted, work.documents);
  return work;
}

}  // namespace grading
