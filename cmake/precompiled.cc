// Part of Raftlab, under the MIT License (see LICENSE).
//
// This file is empty. CMake needs a source for a precompiled header, and for each library.
