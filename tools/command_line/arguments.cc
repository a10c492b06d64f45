// Part of Raftlab, under the MIT License (see LICENSE).

#include "command_line/arguments.h"

#include <algorithm>
#include <cstdio>
#include <deque>
#include <initializer_list>
#include <utility>

#include <CLI/CLI.hpp>

#include "absl/strings/str_cat.h"
#include "command_line/table.h"
#include "tests/harness/nearest.h"

namespace command_line {
namespace {

// An argument of the row, with what the user has typed for it.
struct Typed {
  const Declaration* declaration = nullptr;
  CLI::Option* option = nullptr;
  bool flag = false;
  std::string value;
  std::vector<std::string> values;
  bool is_read = false;

  std::string name() const { return declaration->name; }
  bool is_option() const { return name().starts_with('-'); }
  bool is_given() const { return option->count() > 0; }
};

}  // namespace

class Arguments::Parser {
 public:
  Parser(const std::string& command, Audience audience)
      : app("", "./lab " + command), row(command) {
    for (const Declaration& declaration : Declarations()) {
      const bool is_offered = !declaration.is_for_staff || audience == Audience::kStaff;
      if (declaration.command == row && is_offered) all.push_back({.declaration = &declaration});
    }
    for (Typed& typed : all) Declare(&typed);
    if (!Selector().empty()) app.add_flag(Selector())->group("");
  }

  void Parse(std::vector<std::string> words) {
    std::ranges::reverse(words);  // CLI11 takes the words from the back
    try {
      app.parse(words);
    } catch (const CLI::Success&) {
      is_help_asked = true;
    } catch (const CLI::ParseError& error) {
      mistake = SentenceFor(error);
    }
  }

  // Returns nullptr unless the argument was given, on a command line that is right so far.
  const Typed* Take(const std::string& name, std::initializer_list<Kind> kinds = {}) {
    Typed* const typed = Find(name);
    if (typed == nullptr) return nullptr;
    typed->is_read = true;
    if (kinds.size() > 0 && std::ranges::count(kinds, typed->declaration->kind) == 0) {
      defect = absl::StrCat("reads ", name, " as another kind of argument than the table says");
    }
    return IsUsable(*typed) ? typed : nullptr;
  }

  Typed* Find(const std::string& name) {
    const auto typed = std::ranges::find(all, name, &Typed::name);
    if (typed != all.end()) return &*typed;
    defect = absl::StrCat("reads ", name, ", which the table lacks");
    return nullptr;
  }

  bool IsUsable(const Typed& typed) const {
    return typed.is_given() && mistake.empty() && !is_help_asked;
  }

  // Returns no number if one of them is wrong.
  std::vector<int64_t> NumbersOf(const Typed* typed, int64_t least, int64_t most) {
    if (typed == nullptr) return {};
    std::string wanted = "a whole number";
    if (least > std::numeric_limits<int>::min()) {
      const bool has_most = most < std::numeric_limits<int>::max();
      absl::StrAppend(&wanted, " from ", least, has_most ? absl::StrCat(" to ", most) : " on");
    }
    std::vector<int64_t> numbers;
    for (const std::string& word : typed->option->results()) {
      int64_t number = 0;
      // This is CLI11's conversion of each number; it has no public name.
      if (!CLI::detail::lexical_cast(word, number) || number < least || number > most) {
        mistake = absl::StrCat(typed->name(), " ", word, ": give ", wanted);
        return {};
      }
      numbers.push_back(number);
    }
    return numbers;
  }

  CLI::App app;
  const std::string row;
  std::deque<Typed> all;  // CLI11 keeps pointers to their fields
  bool is_help_asked = false;
  std::string mistake;  // of the user
  std::string defect;   // of the program

 private:
  // The flag that selects the row, as in "grade --reference", or an empty string.
  std::string Selector() const {
    const size_t space = row.find(' ');
    return space == std::string::npos ? "" : row.substr(space + 1);
  }

  void Declare(Typed* typed) {
    const Declaration& declaration = *typed->declaration;
    const std::string help = declaration.help;
    switch (declaration.kind) {
      case Kind::kFlag:
        typed->option = app.add_flag(typed->name(), typed->flag, help);
        break;
      case Kind::kValue:
        typed->option = app.add_option(typed->name(), typed->value, help);
        break;
      case Kind::kOptionalValue:
        typed->option = app.add_option(typed->name())->description(help)->expected(0, 1);
        break;
      case Kind::kRepeated:
      case Kind::kList:
        typed->option = app.add_option(typed->name(), typed->values, help);
        if (declaration.kind == Kind::kList) typed->option->delimiter(',');
        // An option takes several words only if none of them can be a positional argument.
        if (typed->is_option() && !std::ranges::all_of(all, &Typed::is_option)) {
          typed->option->allow_extra_args(false);
        }
        break;
    }
    typed->option->required(declaration.is_required)->type_name(declaration.value_name);
    if (help.empty()) typed->option->group("");
  }

  // The messages of CLI11 itself are hard to understand for a reader who does not know CLI11.
  std::string SentenceFor(const CLI::ParseError& error) const {
    const std::vector<std::string> rest = app.remaining();
    if (rest.empty()) {
      // CLI11 says "--seed: 1 required N missing".
      const std::string what = error.what();
      const size_t colon = what.find(": 1 required");
      return colon == std::string::npos ? what : what.substr(0, colon) + " needs a value";
    }
    const std::string word = rest.front().substr(0, rest.front().find('='));
    if (!Selector().empty()) return absl::StrCat(Selector(), " cannot be combined with ", word);
    if (!word.starts_with('-')) return word + " is an unexpected argument";
    std::vector<std::string> options = {"--help"};
    for (const Typed& typed : all) {
      if (typed.is_option()) options.push_back(typed.name());
    }
    const std::string nearest = tests::NearestWord(word, options);
    return absl::StrCat(row, " has no option ", word,
                        nearest.empty() ? "" : "; the nearest is " + nearest);
  }
};

Arguments::Arguments(const std::string& command, std::vector<std::string> words, Audience audience)
    : parser_(std::make_unique<Parser>(command, audience)) {
  parser_->Parse(std::move(words));
}

Arguments::~Arguments() = default;

const std::string& Arguments::command() const { return parser_->row; }

bool Arguments::Takes(const std::string& name) const {
  return std::ranges::count(parser_->all, name, &Typed::name) > 0;
}

void Arguments::Read(const std::string& name, bool* flag) {
  if (const Typed* typed = parser_->Take(name, {Kind::kFlag})) *flag = typed->flag;
}

void Arguments::Read(const std::string& name, std::string* value) {
  if (const Typed* typed = parser_->Take(name, {Kind::kValue})) *value = typed->value;
}

void Arguments::Read(const std::string& name, std::optional<std::string>* value) {
  if (const Typed* typed = parser_->Take(name, {Kind::kValue, Kind::kOptionalValue})) {
    *value = typed->option->results().front();
  }
}

void Arguments::Read(const std::string& name, std::vector<std::string>* values) {
  if (const Typed* typed = parser_->Take(name, {Kind::kRepeated, Kind::kList})) {
    *values = typed->values;
  }
}

void Arguments::Read(const std::string& name, std::vector<int>* numbers) {
  using Limits = std::numeric_limits<int>;
  const Typed* const typed = parser_->Take(name, {Kind::kRepeated, Kind::kList});
  for (const int64_t number : parser_->NumbersOf(typed, Limits::min(), Limits::max())) {
    numbers->push_back(static_cast<int>(number));
  }
}

void Arguments::Read(const std::string& name, int* number, int least, int most) {
  const auto given = parser_->NumbersOf(parser_->Take(name, {Kind::kValue}), least, most);
  if (!given.empty()) *number = static_cast<int>(given.front());
}

void Arguments::Read(const std::string& name, int64_t* number, int64_t least) {
  const auto given = parser_->NumbersOf(parser_->Take(name, {Kind::kValue}), least,
                                        std::numeric_limits<int64_t>::max());
  if (!given.empty()) *number = given.front();
}

void Arguments::Ignore(const std::string& name) { parser_->Take(name); }

std::vector<std::string> Arguments::ReadOtherOptions() {
  std::vector<std::string> words;
  for (const Typed& typed : parser_->all) {
    if (typed.is_read || !typed.is_option() || parser_->Take(typed.name()) == nullptr) continue;
    if (typed.declaration->kind == Kind::kFlag) {
      if (typed.flag) words.push_back(typed.name());
      continue;
    }
    for (const std::string& value : typed.option->results()) {
      if (!value.empty()) {
        words.insert(words.end(), {typed.name(), value});
      } else if (typed.declaration->kind == Kind::kOptionalValue) {
        words.push_back(typed.name());
      }
    }
  }
  return words;
}

void Arguments::Exclude(const std::string& name, const std::vector<std::string>& others) {
  const auto is_given = [this](const std::string& argument) {
    const Typed* const typed = parser_->Find(argument);
    return typed != nullptr && parser_->IsUsable(*typed);
  };
  const bool has_name = is_given(name);
  for (const std::string& other : others) {
    if (is_given(other) && has_name) Refuse(absl::StrCat(name, " excludes ", other));
  }
}

void Arguments::Refuse(const std::string& why) {
  if (parser_->mistake.empty() && !parser_->is_help_asked) parser_->mistake = why;
}

absl::Status Arguments::Check() const {
  std::string defect = parser_->defect;
  for (const Typed& typed : parser_->all) {
    if (defect.empty() && !typed.is_read) defect = "does not read " + typed.name();
  }
  if (!defect.empty()) {
    return absl::InternalError(absl::StrCat("the program of ", command(), " ", defect,
                                            "; see tools/launcher/commands.ini."));
  }
  if (parser_->mistake.empty()) return absl::OkStatus();
  return absl::InvalidArgumentError(
      absl::StrCat(parser_->mistake, "; `./lab ", command(), " --help` shows all."));
}

bool Arguments::PrintHelpIfAsked() const {
  if (parser_->is_help_asked) std::fputs(parser_->app.help().c_str(), stdout);
  return parser_->is_help_asked;
}

}  // namespace command_line
