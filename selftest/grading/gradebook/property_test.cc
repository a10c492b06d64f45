// Part of Raftlab, under the MIT License (see LICENSE).
//
// Made-up classes with odd names hand in two assignments, on each platform. The downloads, rosters
// and worksheets are real files. Only the runs of the tests are made up.

#include <map>
#include <random>

#include "absl/strings/str_join.h"
#include "absl/strings/str_replace.h"
#include "grading/reports/class_summary.h"
#include "grading/submissions/downloads.h"
#include "selftest/grading/gradebook/fixture.h"

namespace grading {
namespace {

enum class Platform { kCanvas, kMoodle, kGradescope };

struct MadeUpStudent {
  std::string first, last, email;
  int number = 0;
  bool is_enrolled = true;
  std::map<std::string, int> points;  // of the stages that were handed in

  std::string name() const { return first + " " + last; }
};

class PropertyTest : public SemesterFixture {
 protected:
  size_t Draw(size_t count) { return random_() % count; }
  std::string OneOf(const std::vector<std::string>& texts) { return texts[Draw(texts.size())]; }

  void MakeClass() {
    students_.assign(4 + Draw(20), {});
    for (size_t i = 0; i < students_.size(); ++i) {
      MadeUpStudent& student = students_[i];
      student.first =
          OneOf({"Ada", "Jürgen", "Wei", "Li", "大文", "Мария", "محمد", "Zoë Ann", "अनु"});
      student.last = OneOf({"Li", "Wei", "O'Neil", "陈", "van der Berg", "Nguyễn", "Öz-Ay", "Jr."});
      student.number = 4000 + static_cast<int>(i);
      student.email = absl::StrCat("u", student.number, "@example.edu");
      student.is_enrolled = i == 0 || Draw(8) != 0;
      if (i == 0 || Draw(4) != 0) student.points["2A"] = std::stoi(OneOf({"40", "60", "100"}));
      if (i == 0 || Draw(4) != 0) student.points["2B"] = std::stoi(OneOf({"30", "70", "100"}));
    }
  }

  // Saves the table in one of the forms that spreadsheets write.
  void Save(const std::string& name, const std::vector<std::vector<std::string>>& rows) {
    const std::string separator = OneOf({",", ";", "\t"}), end = OneOf({"\n", "\r\n", "\r"});
    std::string text = OneOf({"", "\uFEFF", "Autumn term" + end + end});
    for (const std::vector<std::string>& row : rows) {
      absl::StrAppend(&text, "\"", absl::StrJoin(row, "\"" + separator + "\""), "\"", end);
    }
    Write(name, text + OneOf({"", separator + separator + end}));
  }

  void SaveRoster(Platform platform) {
    std::vector<std::vector<std::string>> rows = {
        {"First name", "Last name", platform == Platform::kMoodle ? "ID number" : "SID", "Email"}};
    if (platform == Platform::kCanvas) {
      rows = {{"Student", "ID", "SIS Login ID", "Email"}, {"  Points Possible", "", "", ""}};
    }
    for (const MadeUpStudent& it : students_) {
      if (!it.is_enrolled) continue;
      const std::string number = absl::StrCat(it.number);
      if (platform == Platform::kCanvas) {
        rows.push_back({it.last + ", " + it.first, number, "u" + number, it.email});
      } else {
        rows.push_back({it.first, it.last, OneOf({"00", ""}) + number, it.email});
      }
    }
    Save("roster.csv", rows);
  }

  // Each upload has the student's points as its text.
  void Download(Platform platform, const std::string& stage) {
    std::string metadata = "---\n";
    std::vector<std::vector<std::string>> worksheet = {
        {"Identifier", "Full name", "Email address", "Last modified (submission)"}};
    for (const MadeUpStudent& it : students_) {
      if (!it.points.contains(stage)) continue;
      const int upload = ++uploads_;
      std::string entry = absl::StrCat("submission_", upload, "/raft.cc");
      if (platform == Platform::kCanvas) {
        entry = absl::StrCat(KeyOf(it.last + it.first), "_", it.number, "_", upload, "_raft.cc");
      } else if (platform == Platform::kMoodle) {
        entry = absl::StrCat(absl::StrReplaceAll(it.name(), {{"'", ""}}), "_", upload,
                             "_assignsubmission_file", OneOf({"/", "_/", "_"}), "raft.cc");
      }
      Write(absl::StrCat(stage, "/", entry), absl::StrCat(it.points.at(stage)));
      worksheet.push_back({absl::StrCat("Participant ", upload), it.name(), it.email, "-"});
      absl::StrAppend(&metadata, "submission_", upload, ":\n  :submitters:\n  - :name: ", it.name(),
                      "\n    :sid: '", it.number, "'\n    :email: ", it.email,
                      "\n  :created_at: 2026-10-01 12:00:00.000000000 Z\n");
    }
    if (platform == Platform::kGradescope) Write(stage + "/submission_metadata.yml", metadata);
    if (has_worksheet_) Save(stage + "/worksheet.csv", worksheet);
    Write(stage + "/notes.txt", "an odd entry");
  }

  void GradeDownload(const std::string& stage) {
    const auto found = FindSubmissions(folder_ / stage, {"raft/raft.cc"});
    ASSERT_TRUE(found.ok()) << found.status();
    EXPECT_THAT(TextsOf(found->remarks), testing::Contains(testing::HasSubstr("notes.txt")));
    EXPECT_EQ(CheckNames(found->submissions), absl::OkStatus());
    for (const SubmissionPath& one : found->submissions) {
      int points = 0;
      std::ifstream(one.loose.empty() ? one.path + "/raft.cc" : one.loose[0].path) >> points;
      StoredResult& result = HandIn(one.name, stage, points);
      result.owners = one.owners;
      result.has_namesake = one.has_namesake;
    }
  }

  // Without a worksheet, Moodle gives only the name.
  bool CanBeTold(const MadeUpStudent& student, Platform platform) const {
    const auto is_namesake = [&](const MadeUpStudent& other) {
      return KeyOf(other.name()) == KeyOf(student.name()) ||
             KeyOf(other.last + other.first) == KeyOf(student.name());
    };
    return platform != Platform::kMoodle || has_worksheet_ ||
           std::ranges::count_if(students_, is_namesake) == 1;
  }

  void CheckStudent(const MadeUpStudent& student, const ClassGrades& grades, Platform platform) {
    const auto is_hers = [&](const Grade& it) {
      return it.in_roster && it.student.email == student.email;
    };
    ASSERT_EQ(std::ranges::count_if(grades.grades, is_hers), student.is_enrolled ? 1 : 0);
    if (!student.is_enrolled || !CanBeTold(student, platform)) return;
    std::map<std::string, int> points;
    for (const StageScore& score : std::ranges::find_if(grades.grades, is_hers)->sheet.stages) {
      points[score.stage.name] = static_cast<int>(score.points);
    }
    EXPECT_EQ(points, student.points) << student.name();
  }

  void CheckSemester(Platform platform) {
    const ClassGrades grades = Class();
    std::set<std::string> names;
    size_t handed_in = 0, counted = 0;
    for (const MadeUpStudent& student : students_) {
      CheckStudent(student, grades, platform);
      handed_in += student.points.size();
    }
    for (const Grade& grade : grades.grades) {
      EXPECT_TRUE(names.insert(Folded(grade.submission)).second) << grade.submission;
      counted += grade.origins.size();
    }
    EXPECT_EQ(counted, handed_in) << "each submission counts for exactly one student";
    const ClassSummary summary = SummaryOfClass(grades);
    EXPECT_EQ(summary.in_roster, std::ranges::count(students_, true, &MadeUpStudent::is_enrolled));
    EXPECT_EQ(summary.graded + summary.absent, summary.in_roster);
    EXPECT_EQ(summary.in_roster + summary.strangers.size(), grades.grades.size());
  }

  std::mt19937 random_;
  std::vector<MadeUpStudent> students_;
  bool has_worksheet_ = false;
  int uploads_ = 500;
};

TEST_F(PropertyTest, EachStudentAppearsOnceAndTheSummaryAddsUp) {
  for (unsigned seed = 1; seed <= 150 && !HasFailure(); ++seed) {
    SCOPED_TRACE(absl::StrCat("seed ", seed));
    random_.seed(seed);
    std::filesystem::remove_all(folder_);
    store_ = {};
    const auto platform = static_cast<Platform>(seed % 3);
    has_worksheet_ = platform == Platform::kMoodle && seed % 2 == 0;
    MakeClass();
    SaveRoster(platform);
    for (const char* stage : {"2A", "2B"}) {
      Download(platform, stage);
      GradeDownload(stage);
      Class();
    }
    CheckSemester(platform);
  }
}

}  // namespace
}  // namespace grading
