// Part of Raftlab, under the MIT License (see LICENSE).
//
// A frame filter for gdb. A fiber's stack has some twenty frames of Raftlab, Boost and the C++ library around
// the few of the student, and `bt` folds each stretch of them into one line.

#ifndef RAFTLAB_REPORT_GDB_FRAMES_H_
#define RAFTLAB_REPORT_GDB_FRAMES_H_

namespace sim {

// An argument for gdb's option -ex. The frames keep their numbers, so `frame 7` works as ever.
inline constexpr char kFoldFramesInGdb[] = R"gdb(python
import itertools, re
from gdb.FrameDecorator import FrameDecorator

FOREIGN_FILE = re.compile(r"/include/(c\+\+|boost|absl|gtest|raftlab)/|(^|/)(sysdeps|nptl|stdlib)/"
                          r"|(^|/)(sim(/races|/threads|/world)?|labrpc|labgob|tests/harness)/[^/]+$")

def is_foreign(decorator):
    source = decorator.inferior_frame().find_sal().symtab
    return source is None or FOREIGN_FILE.search(source.filename) is not None

class FoldedFrames(FrameDecorator):
    def __init__(self, frames):
        super().__init__(frames[0])
        self.count = len(frames)
    def function(self):
        return f"[framework and libraries: {self.count} folded; bt -no-filters shows all]"
    def nothing(self):
        return None
    address = filename = line = frame_args = frame_locals = nothing

class FoldingFilter:
    name, priority, enabled = "raftlab", 100, True
    def filter(self, frames):
        for foreign, stretch in itertools.groupby(frames, is_foreign):
            yield from [FoldedFrames(list(stretch))] if foreign else stretch

gdb.frame_filters["raftlab"] = FoldingFilter()
)gdb";

}  // namespace sim

#endif  // RAFTLAB_REPORT_GDB_FRAMES_H_
