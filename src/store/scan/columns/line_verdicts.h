// Three-valued logic for all lines of a block at once.
#pragma once

#include <algorithm>
#include <cstdint>
#include <cstring>
#include <span>

namespace oklog {

// In this order, "and" is the minimum.
enum class line_verdict : std::uint8_t { no, unknown, yes };

inline bool has_verdict(std::span<const line_verdict> all, line_verdict verdict) {
  return !all.empty() && std::memchr(all.data(), static_cast<int>(verdict), all.size()) != nullptr;
}

inline std::size_t count_verdicts(std::span<const line_verdict> all, line_verdict verdict) {
  if (!has_verdict(all, verdict)) return 0;
  return static_cast<std::size_t>(std::ranges::count(all, verdict));
}

// out[i] = fn(out[i], other[i]), where fn gets 16 lines at a time.
template <class Fn>
void change_verdicts(std::span<line_verdict> out, const void* other, const Fn& fn) {
  using bytes = std::uint8_t __attribute__((vector_size(16)));
  const auto change = [&](std::size_t at, std::size_t count) {
    bytes a{};
    bytes b{};
    std::memcpy(&a, &out[at], count);
    std::memcpy(&b, static_cast<const char*>(other) + at, count);
    a = fn(a, b);
    std::memcpy(&out[at], &a, count);
  };
  std::size_t at = 0;
  for (; at + sizeof(bytes) <= out.size(); at += sizeof(bytes)) change(at, sizeof(bytes));
  if (at < out.size()) change(at, (out.size() - at) % sizeof(bytes));
}

inline void and_verdicts(std::span<line_verdict> out, const line_verdict* other) {
  change_verdicts(out, other, [](auto a, auto b) { return a < b ? a : b; });
}

inline void or_verdicts(std::span<line_verdict> out, const line_verdict* other) {
  change_verdicts(out, other, [](auto a, auto b) { return a < b ? b : a; });
}

inline void negate_verdicts(std::span<line_verdict> out) {
  change_verdicts(out, out.data(),
                  [](auto a, auto) { return static_cast<std::uint8_t>(line_verdict::yes) - a; });
}

}  // namespace oklog
