// Part of Raftlab, under the MIT License (see LICENSE).

#include "serve/redis/request_reader.h"

#include <random>
#include <string>
#include <string_view>
#include <vector>

#include <gtest/gtest.h>

#include "serve/redis/limits.h"
#include "serve/redis/reply.h"

namespace serve {
namespace {

using Read = RequestReader::Result;

// Gives the bytes to a reader in pieces of up to this size.
std::vector<Read> ReadInPieces(std::string_view bytes, size_t largest, std::mt19937* chance) {
  RequestReader reader;
  std::vector<Read> results;
  while (!bytes.empty()) {
    const std::string_view piece = bytes.substr(0, 1 + (*chance)() % largest);
    bytes.remove_prefix(piece.size());
    reader.Add(piece);
    for (Read read; (read = reader.Next()).kind != Read::Kind::kIncomplete;) {
      results.push_back(read);
      if (read.kind == Read::Kind::kBroken) return results;
    }
  }
  return results;
}

// Returns the bytes of some random requests, and adds their words to `wanted`.
std::string DrawRequests(std::mt19937* chance, std::vector<Read>* wanted) {
  constexpr std::string_view kBytes("*$\r\n\"'\\x 01-\0\xff", 14);
  std::string bytes;
  for (size_t requests = 1 + (*chance)() % 4; requests > 0; --requests) {
    Words words(1 + (*chance)() % 3);
    std::vector<std::string> texts;
    for (std::string& word : words) {
      while ((*chance)() % 6 != 0) word += kBytes[(*chance)() % kBytes.size()];
      texts.push_back(TextReply(word));
    }
    bytes += ListReply(texts);
    wanted->push_back({.kind = Read::Kind::kWords, .words = words});
  }
  return bytes;
}

TEST(RequestReader, ReadsAnyWordsInAnyPieces) {
  std::mt19937 chance(1);
  for (int round = 0; round < 5000; ++round) {
    std::vector<Read> wanted;
    const std::string bytes = DrawRequests(&chance, &wanted);
    ASSERT_TRUE(ReadInPieces(bytes, 7, &chance) == wanted) << testing::PrintToString(bytes);
  }
}

TEST(RequestReader, DamagedInputHasOneMeaningInAnyPieces) {
  std::mt19937 chance(2);
  for (int round = 0; round < 20000; ++round) {
    std::vector<Read> unused;
    std::string bytes = DrawRequests(&chance, &unused);
    for (size_t changes = 1 + chance() % 3; changes > 0 && !bytes.empty(); --changes) {
      const size_t at = chance() % bytes.size();
      const std::string other = bytes.substr(chance() % bytes.size(), chance() % 3);
      bytes.replace(at, chance() % 4, other);
    }
    const std::vector<Read> results = ReadInPieces(bytes, 2, &chance);
    ASSERT_TRUE(ReadInPieces(bytes, 1000, &chance) == results) << testing::PrintToString(bytes);
    for (const Read& read : results) ASSERT_EQ(read.words.empty(), read.kind != Read::Kind::kWords);
  }
}

TEST(RequestReader, DoesNotKeepARequestThatIsTooLarge) {
  RequestReader reader;
  const std::string word = TextReply(std::string(kMostWordBytes, 'x'));
  reader.Add("*21\r\n");
  for (int i = 0; i < 20; ++i) {
    reader.Add(word);
    EXPECT_EQ(reader.Next().kind, Read::Kind::kIncomplete);
    EXPECT_LE(reader.held_bytes(), kMostRequestBytes);
  }
  reader.Add(word + "PING\n");
  EXPECT_EQ(reader.Next().kind, Read::Kind::kTooLarge);
  EXPECT_EQ(reader.Next().words, Words{"PING"});
}

}  // namespace
}  // namespace serve
