// Part of Raftlab, under the MIT License (see LICENSE).
//
// Up to format 9, some facts were stored only within sentences. This migration is the only code that reads
// them. Its phrases are those of the old releases, and must not follow a rewording.

#ifndef RAFTLAB_GRADING_MIGRATIONS_OLD_SENTENCES_H_
#define RAFTLAB_GRADING_MIGRATIONS_OLD_SENTENCES_H_

#include "grading/model/grade.h"

namespace grading {

// Fills the places, sections and warning records of the runs, and the findings' mentions of tests.
void RecoverFactsFromSentences(int format, Grade* grade);

}  // namespace grading

#endif  // RAFTLAB_GRADING_MIGRATIONS_OLD_SENTENCES_H_
