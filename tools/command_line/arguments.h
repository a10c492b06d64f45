// Part of Raftlab, under the MIT License (see LICENSE).
//
// Parses a program's command line by its row of tools/launcher/commands.ini. The row has the name,
// the kind and the help of each argument, so a program only reads the values:
//
//   Arguments line("wordcount", {argv + 1, argv + argc});
//   line.Read("--workers", &options.workers, 1, 64);
//   if (const absl::Status status = line.Check(); !status.ok()) return Complain(status);
//   if (line.PrintHelpIfAsked()) return 0;
//
// A program must read exactly the arguments of its row. Otherwise Check() fails for every command
// line, also for --help.

#ifndef RAFTLAB_COMMAND_LINE_ARGUMENTS_H_
#define RAFTLAB_COMMAND_LINE_ARGUMENTS_H_

#include <cstdint>
#include <limits>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/status.h"

namespace command_line {

// A student's program lacks the options that the table gives only to the staff.
enum class Audience : uint8_t { kStudent, kStaff };

class Arguments {
 public:
  // `command` is the name of the row, and `words` follow that name.
  Arguments(const std::string& command, std::vector<std::string> words,
            Audience audience = Audience::kStudent);
  Arguments(const Arguments&) = delete;
  Arguments& operator=(const Arguments&) = delete;
  ~Arguments();

  const std::string& command() const;
  // Whether the row has this argument. Only code that serves several rows or audiences must ask.
  bool Takes(const std::string& name) const;

  // A variable keeps its default if the argument is not given. Its type must fit the argument's kind.
  void Read(const std::string& name, bool* flag);
  void Read(const std::string& name, std::string* value);
  void Read(const std::string& name, std::optional<std::string>* value);
  void Read(const std::string& name, std::vector<std::string>* values);
  void Read(const std::string& name, std::vector<int>* numbers);
  void Read(const std::string& name, int* number, int least = std::numeric_limits<int>::min(),
            int most = std::numeric_limits<int>::max());
  void Read(const std::string& name, int64_t* number, int64_t least);

  // For an argument without effect in this program, because the launcher obeys it.
  void Ignore(const std::string& name);
  // Returns the words of all options that were not read so far, for another program.
  std::vector<std::string> ReadOtherOptions();

  // Refuses a command line that has `name` and one of the others.
  void Exclude(const std::string& name, const std::vector<std::string>& others);
  // `why` is a sentence without its full stop. Only the first mistake is reported.
  void Refuse(const std::string& why);

  // Call it after all reads. Returns Internal if the program and its row disagree, and
  // InvalidArgument for a mistake of the user.
  absl::Status Check() const;
  bool PrintHelpIfAsked() const;

 private:
  class Parser;  // hides CLI11, which is slow to compile
  std::unique_ptr<Parser> parser_;
};

}  // namespace command_line

#endif  // RAFTLAB_COMMAND_LINE_ARGUMENTS_H_
