// Part of Raftlab, under the MIT License (see LICENSE).
//
// Shows the sectors of a disk: in the picture of a run, and as text in reports.

#ifndef RAFTLAB_TESTS_STORAGE_DIAGNOSIS_SECTOR_PICTURE_H_
#define RAFTLAB_TESTS_STORAGE_DIAGNOSIS_SECTOR_PICTURE_H_

#include <map>
#include <string>
#include <vector>

#include "sim/world/world.h"
#include "tests/storage/simulated_disk.h"

namespace tests {

class SectorPicture {
 public:
  // Boxes take the place of Raft's log in the picture. Without them, each file is a row of text.
  SectorPicture(sim::World& world, sim::NodeId node, bool has_boxes)
      : world_(world), node_(node), has_boxes_(has_boxes) {}

  // The disk is in this state from the last line of the run on.
  void Show(const SimulatedDisk& disk);

 private:
  void ShowBoxes(viewer::Recording& recording, const std::string& file, const std::string& marks);

  sim::World& world_;
  const sim::NodeId node_;
  const bool has_boxes_;
  std::map<std::string, std::string> marks_;  // as shown, by file
  std::map<std::string, std::string> rows_;
};

// Returns a heading with a legend, and a line for each file. Without files, there are no lines.
std::vector<std::string> DrawSectors(const std::string& heading,
                                     const std::map<std::string, std::string>& marks);

}  // namespace tests

#endif  // RAFTLAB_TESTS_STORAGE_DIAGNOSIS_SECTOR_PICTURE_H_
