// Part of Raftlab, under the MIT License (see LICENSE).

#include "sim/failure.h"

#include <cstdio>
#include <cstdlib>
#include <dlfcn.h>
#include <execinfo.h>
#include <iterator>
#include <unistd.h>
#include <utility>

#include "absl/strings/str_format.h"
#include "sim/check.h"
#include "sim/rules.h"

namespace sim {
namespace {

FailureHandler& Handler() {
  static FailureHandler handler;
  return handler;
}

std::string& ContextWords() {
  static std::string words;
  return words;
}

}  // namespace

void SetFailureHandler(FailureHandler handler) { Handler() = std::move(handler); }

FailureContext::FailureContext(std::string words)
    : words_before_(std::exchange(ContextWords(), std::move(words))) {}

FailureContext::~FailureContext() { ContextWords() = words_before_; }

const std::string& FailureContext::words() { return ContextWords(); }

void Fail(Failure failure) {
  failure.context = ContextWords();
  failure.message = failure.context + failure.message;
  if (Handler()) Handler()(failure);
  std::fprintf(stderr, "%s: %s\n", std::string(VerdictName(failure.verdict)).c_str(),
               failure.WholeMessage().c_str());
  for (const std::string& line : failure.detail) std::fprintf(stderr, "  %s\n", line.c_str());
  std::abort();
}

void Explanation::Advise(std::string_view sentences) {
  if (!advice.empty() && !sentences.empty()) advice += ' ';
  advice += sentences;
}

std::string Explanation::After(const std::string& sentence) const {
  std::string text = sentence;
  if (!listing.empty()) text += ':';
  for (const std::string& line : listing) text += '\n' + line;
  const char* separator = listing.empty() ? ". " : "\n";
  for (const std::string* const part : {&advice, &citation}) {
    if (!part->empty()) text += std::exchange(separator, " ") + *part;
  }
  return text;
}

Failure FailureOf(const Rule& rule, std::string message, Explanation explanation) {
  return {.verdict = rule.verdict,
          .message = std::move(message),
          .explanation = std::move(explanation),
          .rule = &rule};
}

void Fail(const Rule& rule, std::string message, Explanation explanation) {
  Fail(FailureOf(rule, std::move(message), std::move(explanation)));
}

void Fail(Verdict verdict, std::string message) {
  Failure failure;
  failure.verdict = verdict;
  failure.message = std::move(message);
  Fail(std::move(failure));
}

void CheckFailed(const char* file, int line, const char* condition, std::string_view sentence) {
  Failure failure;
  failure.verdict = Verdict::kFrameworkFault;
  failure.message = absl::StrFormat("%s (%s, at %s:%d)", sentence, condition, file, line);
  failure.backtrace = CaptureBacktrace();
  Fail(std::move(failure));
}

void RequireFailed(std::string_view sentence) {
  Failure failure = FailureOf(run_rules::kInterface);
  failure.message = std::string(sentence);
  failure.backtrace = CaptureBacktrace();
  Fail(std::move(failure));
}

std::vector<Frame> CaptureBacktrace(const void* interrupted) {
  void* addresses[64];
  const int depth = backtrace(addresses, std::size(addresses));
  std::vector<Frame> frames;
  for (int i = 1; i < depth; ++i) {  // skips this function
    Dl_info info;
    if (dladdr(addresses[i], &info) == 0 || info.dli_fname == nullptr) continue;
    // A return address points behind the call. The byte before it belongs to the call's own line.
    const auto offset = static_cast<uint64_t>(static_cast<char*>(addresses[i]) -
                                              static_cast<char*>(info.dli_fbase)) -
                        (addresses[i] == interrupted ? 0 : 1);
    frames.push_back({info.dli_fname, offset});
  }
  return frames;
}

}  // namespace sim
