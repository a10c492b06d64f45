# Part of Raftlab, under the MIT License (see LICENSE).
"""The pages of the manual, by reader. The index, the website's menu and the handouts all come from this list."""

INDEX = "docs/README.md"
STUDENTS = "Students"

# Maps each reader to the paths and short titles of the pages.
CONTENTS = {
    STUDENTS: {
        "docs/other-systems.md": "Supported systems",
        "docs/install.md": "Installation",
        "docs/your-folder.md": "Your folder",
        "docs/world.md": "The simulated world",
        "handout/pages/when-a-test-fails.md": "When a test fails",
        "docs/play.md": "Interactive play",
        "docs/own-tests.md": "Writing your own tests",
        "docs/scenarios.md": "Scenarios",
        "docs/handing-in.md": "Submitting your work",
        "handout/pages/serve.md": "Real servers",
    },
    "Graders": {
        "docs/grading.md": "From download to gradebook",
        "docs/git.md": "Git and Classroom 50",
        "docs/points.md": "Points",
        "docs/deadlines.md": "Deadlines and adjustments",
        "docs/marks.md": "Manual grading",
        "docs/disputes.md": "Disputes",
        "docs/clusters.md": "Clusters",
    },
    "Instructors": {
        "docs/planning.md": "Teaching a course",
        "docs/syllabus.md": "The syllabus",
        "docs/from-mit.md": "Coming from MIT",
        "docs/course.md": "The course folder",
        "docs/handouts.md": "Handouts",
        "docs/site.md": "The website",
        "docs/practice.md": "Practice and interviews",
        "grading/review-answers.md": "Review answers",
    },
    "Authors of tests and labs": {
        "docs/writing-tests.md": "Graded tests",
        "docs/directed-tests.md": "Directed tests",
        "docs/rules.md": "Rules",
        "docs/known-bugs.md": "Known bugs and variants",
        "docs/own-lab.md": "Writing a custom lab",
        "handout/tags.md": "Skeletons and tags",
    },
    "Everybody": {
        "docs/commands.md": "Commands",
        "docs/formats.md": "Formats and limits",
        "docs/sandbox.md": "The sandbox",
        "docs/library.md": "The library",
        "docs/upgrading.md": "Upgrading",
        "CHANGELOG.md": "Changelog",
        "docs/measurements.md": "Measurements",
        "docs/glossary.md": "Glossary",
    },
    # LAB_STAFF begin
    "Contributors": {
        "CONTRIBUTING.md": "Contributing",
        "ARCHITECTURE.md": "Architecture",
        "selftest/checks.md": "Checks",
        "selftest/gaps.md": "Gaps in the tests",
        "selftest/situations.md": "Situations",
        "grading/known_bugs/releases/README.md": "Solutions of earlier releases",
    },
    # LAB_STAFF end
}
TITLES = {path: title for pages in CONTENTS.values() for path, title in pages.items()}

# Every handout has these pages of docs/, without the parts that are marked for the staff.
STUDENT_PAGES = [*(path for path in CONTENTS[STUDENTS] if path.startswith("docs/")), "docs/points.md", "docs/glossary.md"]
