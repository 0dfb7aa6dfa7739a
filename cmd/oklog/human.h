// Numbers as people read them at a glance. What is exact stands in the JSON.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "oklog/base/size_text.h"
#include "oklog/base/time.h"

namespace oklog::cmd {

std::string age_text(std::int64_t seconds);  // "42s", "3m5s", "7h12m", "12d4h"
// "2026-12-22 15:00 UTC", since people take a time without a zone for local. Empty without a time.
std::string hour_text(const std::optional<wall_time>& time);
// Of `width` characters, so much of which is full: "[####......]". `share` from 0 to 1.
std::string bar(double share, std::size_t width);

// Breaks `text` between words into lines of at most `width` columns, each with its line feed; line
// feeds in it count as spaces. The first line begins with `head`, the others are indented as far.
std::string wrapped(std::string_view text, const std::string& head = "", std::size_t width = 100);

// Columns as wide as they need to be, two spaces apart; the last one ends where it ends.
std::string columns(const std::vector<std::vector<std::string>>& rows);

}  // namespace oklog::cmd
