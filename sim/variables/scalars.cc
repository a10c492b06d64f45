// Part of Raftlab, under the MIT License (see LICENSE).

#include "sim/variables/scalars.h"

#include <algorithm>
#include <cmath>
#include <cstdio>
#include <cstdlib>
#include <cstring>

#include "labgob/unset.h"
#include "sim/clock_starts.h"
#include "sim/memory.h"

namespace sim::variables {
namespace {

constexpr char kUninitialised[] = "<uninitialised>";
constexpr double kClockStarts[] = {kEpochSeconds, kBootSeconds};

template <class T>
T BytesAs(std::string_view bytes) {
  T value = 0;
  std::memcpy(&value, bytes.data(), std::min(bytes.size(), sizeof(T)));
  return value;
}

// A shorter value may equal a fill pattern by chance.
bool IsFilledWith(std::string_view bytes, uint8_t fill) {
  return bytes.size() >= 4 && bytes.find_first_not_of(static_cast<char>(fill)) == bytes.npos;
}

struct Integer {
  uint64_t plain;
  int64_t with_sign;
};

Integer IntegerOf(const Member& member, std::string_view bytes) {
  const size_t bits = member.bits > 0 ? member.bits : 8 * std::clamp<size_t>(bytes.size(), 1, 8);
  const size_t unused = 64 - bits;
  const uint64_t at_top = BytesAs<uint64_t>(bytes) >> member.first_bit << unused;
  return {at_top >> unused, static_cast<int64_t>(at_top) >> unused};
}

double FloatOf(std::string_view bytes) {
  return bytes.size() == sizeof(float) ? BytesAs<float>(bytes) : BytesAs<double>(bytes);
}

// Compilers differ in whether they extend the sign of an enumerator.
std::string EnumText(const Type& type, Integer number) {
  for (const uint64_t key : {number.plain, static_cast<uint64_t>(number.with_sign)}) {
    if (type.enumerators.contains(key)) return type.enumerators.at(key);
  }
  return std::to_string(number.with_sign);
}

// A point in time counts the seconds since the start of the run, so its text stays the same while it ages.
std::string TimeText(const Type& type, long double seconds) {
  constexpr double kForever = 9e9;  // the limits of a count of nanoseconds lie beyond this
  if (std::abs(seconds) > kForever) return seconds < 0 ? "-infinity" : "infinity";
  if (!type.is_time_point) return Formatted("%.9gs", static_cast<double>(seconds));
  if (seconds == 0) return "the epoch";
  for (const double start : kClockStarts) {
    if (seconds > start / 2) return Formatted("@%.6fs", static_cast<double>(seconds - start));
  }
  return Formatted("the epoch %+.6fs", static_cast<double>(seconds));
}

// Abseil counts seconds, and then quarters of a nanosecond. Infinity has the extreme seconds.
long double AbseilSeconds(std::string_view bytes) {
  if (bytes.size() < sizeof(int64_t)) return 0;
  return BytesAs<int64_t>(bytes) + BytesAs<uint32_t>(bytes.substr(sizeof(int64_t))) / 4e9L;
}

long double ChronoSeconds(const Type& type, std::string_view bytes) {
  if (type.item->kind == Kind::kFloat) return FloatOf(bytes) * type.tick_seconds;
  return static_cast<long double>(IntegerOf({}, bytes).with_sign) * type.tick_seconds;
}

// report/viewer/variables.js has the same words.
std::string DistanceText(double seconds) {
  const double millis = std::abs(seconds) * 1e3;
  if (millis < 0.05) return "now";
  const std::string amount = millis >= 1e4 ? Formatted("%.1f s", millis / 1e3)
                                           : Formatted(millis < 10 ? "%.1f ms" : "%.0f ms", millis);
  return seconds > 0 ? "in " + amount : amount + " ago";
}

std::string InQuotes(std::string_view bytes) {
  constexpr char kDigits[] = "0123456789abcdef";
  std::string text = "\"";
  for (const char c : bytes) {
    const auto byte = static_cast<uint8_t>(c);
    if (c == '"' || c == '\\') text += '\\';
    if (byte >= ' ' && byte <= '~') {
      text += c;
    } else {
      text += {'\\', 'x', kDigits[byte / 16], kDigits[byte % 16]};
    }
  }
  return text + '"';
}

}  // namespace

std::string Formatted(const char* format, double number) {
  char text[64];
  std::snprintf(text, sizeof(text), format, number);
  return text;
}

std::string ScalarText(const Member& member, std::string_view bytes) {
  if (IsFilledWith(bytes, kFreedByte)) return "<freed>";
  if (IsFilledWith(bytes, kFreshByte) || IsFilledWith(bytes, labgob::kFillOfLocals))
    return kUninitialised;
  const Type& type = *member.type;
  const Integer number = IntegerOf(member, bytes);
  switch (type.kind) {
    case Kind::kBool:
      if (number.plain > 1) return kUninitialised;
      return number.plain == 1 ? "true" : "false";
    case Kind::kFloat:
      return Formatted(type.bytes == sizeof(float) ? "%.7g" : "%.15g", FloatOf(bytes));
    case Kind::kEnum:
      return EnumText(type, number);
    case Kind::kAbseilTime:
      return TimeText(type, AbseilSeconds(bytes));
    case Kind::kChronoTime:
      return TimeText(type, ChronoSeconds(type, bytes));
    case Kind::kSigned:
      return std::to_string(number.with_sign);
    default:
      return std::to_string(number.plain);
  }
}

std::string WithRelativeTimes(std::string_view text, int64_t machine_nanos) {
  const std::string whole(text);  // strtod needs its end
  std::string result;
  bool is_quoted = false;
  for (const char* next = whole.c_str(); *next != '\0'; ++next) {
    if (*next == '@' && !is_quoted) {
      char* unit = nullptr;
      const double seconds = std::strtod(next + 1, &unit);
      if (unit != next + 1 && *unit == 's') {
        result += DistanceText(seconds - static_cast<double>(machine_nanos) / 1e9);
        next = unit;
        continue;
      }
    }
    if (*next == '"') is_quoted = !is_quoted;
    if (*next == '\\' && next[1] != '\0') result += *next++;
    result += *next;
  }
  return result;
}

std::string StringText(std::string_view bytes) {
  constexpr size_t kEndBytes = 20;
  if (bytes.size() <= 3 * kEndBytes) return InQuotes(bytes);
  return InQuotes(bytes.substr(0, kEndBytes)) + "..." +
         InQuotes(bytes.substr(bytes.size() - kEndBytes)) + " (" + std::to_string(bytes.size()) +
         " bytes)";
}

std::string BitsText(std::string_view bytes, size_t count) {
  constexpr size_t kMostBits = 128;
  std::string text = "[";
  for (size_t i = 0; i < std::min(count, kMostBits); ++i) {
    if (i > 0) text += ", ";
    text += (bytes[i / 8] >> i % 8 & 1) != 0 ? '1' : '0';
  }
  if (count > kMostBits) text += ", ... " + std::to_string(count - kMostBits) + " more";
  return text + "]";
}

}  // namespace sim::variables
