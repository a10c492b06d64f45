// Part of Raftlab, under the MIT License (see LICENSE).

#include "runner/linearize/linearize.h"

#include <algorithm>
#include <optional>
#include <set>
#include <type_traits>
#include <utility>
#include <variant>

#include "absl/status/status.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "linearizability/check.h"
#include "linearizability/kv/kv_check.h"
#include "linearizability/transactions/transaction_check.h"
#include "runner/linearize/history_file.h"
#include "runner/linearize/history_json.h"
#include "runner/linearize/history_page.h"
#include "runner/linearize/history_plain.h"
#include "runner/linearize/jepsen_events.h"
#include "runner/system/plain_text.h"

namespace runner {
namespace {

namespace lin = linearizability;

constexpr size_t kMostLines = 40;  // lines of a witness
// By verdict: legal, illegal, unknown.
constexpr const char* kAnswers[] = {" is linearizable", " is not linearizable", " is not decided"};

template <typename M>
lin::Report CheckHistory(const M& model, const lin::History<M>& history,
                         const lin::Limits& limits) {
  if constexpr (std::is_same_v<M, lin::KvModel>) return lin::CheckKv(history, limits);
  if constexpr (std::is_same_v<M, lin::TransactionModel>) {
    return lin::CheckTransactions(history, limits);
  }
  return lin::Check(model, history, limits);
}

// For example `420 ns` or `1.000000420 s`.
std::string TimeText(int64_t ns) {
  constexpr int64_t kSecond = 1'000'000'000;
  if (ns > -1'000'000 && ns < 1'000'000) return absl::StrCat(ns, " ns");
  const char* sign = ns < 0 && ns / kSecond == 0 ? "-" : "";
  const int64_t part = ns % kSecond;
  return absl::StrFormat("%s%d.%09d s", sign, ns / kSecond, part < 0 ? -part : part);
}

template <typename M>
std::string MomentText(const HistoryFile<M>& file, int64_t ns) {
  return file.counts_events ? absl::StrCat("event ", ns / kEventNanos) : TimeText(ns);
}

// Example: `  line 3, 300 ns to 420 ns: Get("x") by client 3 returned ""`.
template <typename M>
std::string OperationLine(const M& model, const HistoryFile<M>& file, size_t i) {
  const lin::OperationOf<M>& op = file.history[i];
  return absl::StrCat("  line ", file.lines[i], ", ", MomentText(file, op.call_ns), " to ",
                      op.return_ns ? MomentText(file, *op.return_ns) : "no answer", ": ",
                      lin::Describe(model, op), "\n");
}

template <typename M>
std::string SizeOf(const HistoryFile<M>& file) {
  std::set<int64_t> clients;
  for (const auto& op : file.history) clients.insert(op.client);
  return absl::StrCat(Plural(static_cast<int64_t>(file.history.size()), "operation"), " by ",
                      Plural(static_cast<int64_t>(clients.size()), "client"), ", model ",
                      kModelName<M>);
}

template <typename M>
std::string IllegalText(const M& model, const HistoryFile<M>& file, const lin::Report& report) {
  std::string text = report.explanation;
  if (!text.ends_with('\n')) text += '\n';
  absl::StrAppend(&text, "\nThe witness:\n");
  const size_t hidden = report.witness.size() - std::min(report.witness.size(), kMostLines);
  if (hidden > 0) absl::StrAppend(&text, "  ", hidden, " earlier ones, and\n");
  for (size_t i = hidden; i < report.witness.size(); ++i) {
    text += OperationLine(model, file, report.witness[i]);
  }
  const bool has_keys = std::is_same_v<M, JepsenRegister> ? !report.part.empty() : lin::HasParts<M>;
  const std::string whose =
      has_keys ? absl::StrCat(" of the operations on ", lin::Quoted(report.part)) : "";
  if (report.culprit) {
    absl::StrAppend(&text, "\nThe longest prefix", whose, " that is linearizable ends at ",
                    MomentText(file, *file.history[*report.culprit].return_ns),
                    ", right before this returned:\n", OperationLine(model, file, *report.culprit));
  } else {
    absl::StrAppend(&text, "\nHow long a prefix", whose,
                    " is linearizable was not found within the budget.\n");
  }
  return text;
}

template <typename M>
Linearization LinearizeFile(const M& model, const std::string& name, const HistoryFile<M>& file,
                            const lin::Limits& limits) {
  lin::Report report = CheckHistory(model, file.history, limits);
  Linearization result{.verdict = report.verdict};
  const std::string what = absl::StrCat(name, " (", SizeOf(file), ")");
  const char* const answer = kAnswers[static_cast<size_t>(report.verdict)];
  const std::string head = absl::StrCat(lin::VerdictName(report.verdict), ": ", what);
  switch (report.verdict) {
    case lin::Verdict::kLegal:
      result.text = absl::StrCat(head, answer, "\n");
      report.explanation = "There is an order that explains every answer.";
      break;
    case lin::Verdict::kIllegal:
      result.text = absl::StrCat(head, answer, "\n\n", IllegalText(model, file, report));
      break;
    case lin::Verdict::kUnknown:
      report.explanation =
          absl::StrCat("Whether it is linearizable is not known, so do not assume that it is: ",
                       report.explanation, ".");
      result.text =
          absl::StrCat(head, "\n", report.explanation, " A larger --max-steps may decide it.\n");
      break;
  }
  if (!file.notes.empty()) result.text += '\n';
  for (const std::string& note : file.notes) absl::StrAppend(&result.text, note, "\n");
  std::vector<DrawnOperation> operations;
  for (const lin::OperationOf<M>& op : file.history) {
    operations.push_back({.client = op.client,
                          .call = model.Call(op.input),
                          .result = op.is_open() ? "" : model.Result(op.input, op.output),
                          .call_ns = op.call_ns,
                          .return_ns = op.return_ns,
                          .operands = lin::OperandsOf(model, op)});
  }
  result.html = DrawHistory({.test = name,
                             .verdict = std::string(lin::VerdictName(report.verdict)),
                             .headline = {.event = what + answer, .more = report.explanation},
                             .ending = viewer::kNoOrder},
                            operations, file.bands, report);
  return result;
}

absl::Status NoModel(const std::string& what) {
  return absl::InvalidArgumentError(absl::StrCat(what, " The models are ", kModelNames, "."));
}

absl::Status WrongFile(const std::string& file, const absl::Status& why,
                       const std::string& format) {
  return absl::InvalidArgumentError(absl::StrCat(
      file, ": ", why.message(), "; ./lab linearize --help shows the ", format, " format."));
}

absl::StatusOr<Linearization> LinearizeJepsens(const std::string& file,
                                               const JepsenHistory& history,
                                               const std::string& model,
                                               const lin::Limits& limits) {
  const std::string name = model == "cas-register" ? "register"
                           : model == "mutex"      ? "lock"
                                                   : model;  // Knossos's names
  return std::visit(
      [&]<typename M>(const ModelAndFile<M>& it) -> absl::StatusOr<Linearization> {
        if (name.empty() || name == kModelName<M>)
          return LinearizeFile(it.model, file, it.file, limits);
        return absl::InvalidArgumentError(absl::StrCat(file, " has the operations of the model ",
                                                       kModelName<M>, ", not of ", model, "."));
      },
      history);
}

absl::StatusOr<Linearization> LinearizeOurs(const std::string& file, std::string_view history,
                                            bool is_json, const std::string& model,
                                            const lin::Limits& limits) {
  std::string name = model;
  if (name.empty()) {
    const auto named = is_json ? ModelOfHistory(history) : ModelOfPlainHistory(history);
    if (!named) {
      return NoModel(
          absl::StrCat(file, " names no model in its first line; specify one with --model."));
    }
    name = *named;
  }
  std::optional<absl::StatusOr<Linearization>> result;
  const bool is_known = WithModel(name, [&]<typename M>(const M& it) {
    const auto parsed = is_json ? ParseHistory<M>(history) : ParsePlainHistory<M>(history);
    if (parsed.ok()) {
      result = LinearizeFile(it, file, *parsed, limits);
    } else {
      result = WrongFile(file, parsed.status(), is_json ? "json" : "plain");
    }
  });
  if (!is_known) return NoModel(absl::StrCat("there is no model ", Shortened(name), "."));
  return *std::move(result);
}

std::string FormatOf(std::string_view history) {
  const size_t first = history.find_first_not_of(" \t\r\n");
  return JepsenFormatOf(history).value_or(first != history.npos && history[first] == '{' ? "json"
                                                                                         : "plain");
}

}  // namespace

absl::StatusOr<Linearization> Linearize(const std::string& file, std::string_view history,
                                        const std::string& format, const std::string& model,
                                        const lin::Limits& limits, const JepsenOptions& jepsen) {
  if (history.starts_with("\xFF\xFE") || history.starts_with("\xFE\xFF")) {
    return absl::InvalidArgumentError(absl::StrCat(file, " is in UTF-16: save it as UTF-8."));
  }
  if (history.starts_with("\xEF\xBB\xBF")) history.remove_prefix(3);  // a byte order mark
  const std::string chosen = format.empty() ? FormatOf(history) : format;
  if (chosen == "json" || chosen == "plain") {
    if (jepsen == JepsenOptions())
      return LinearizeOurs(file, history, chosen == "json", model, limits);
    return absl::InvalidArgumentError(
        "--initial and --ignore-nil-reads are only for Jepsen's files.");
  }
  if (chosen != "edn" && chosen != "jepsen-log" && chosen != "porcupine-log") {
    return absl::InvalidArgumentError(
        absl::StrCat("there is no format ", format,
                     "; the formats are json, plain, edn, jepsen-log and porcupine-log."));
  }
  const absl::StatusOr<JepsenHistory> parsed = ParseJepsenHistory(history, chosen, jepsen);
  if (!parsed.ok()) return WrongFile(file, parsed.status(), chosen);
  return LinearizeJepsens(file, *parsed, model, limits);
}

}  // namespace runner
