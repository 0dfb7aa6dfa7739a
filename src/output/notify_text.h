// Formats notices as text, and shortens them for receivers with size limits. This code does no I/O.
#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "oklog/output/notify.h"

namespace oklog::output {

// These functions return the rule's name and the notice's ID. For a test notice, both are marked so
// that no receiver can mistake the test for the real alert.
std::string notice_name(const notice& n);
std::string notice_id(const notice& n);

// Like headline(), but a chat service cannot interpret the logged values in it as markup.
std::string chat_headline(const notice& n);
// Returns the notice's lines as people should read them (see notice::quotes).
std::vector<std::string> quoted_lines(const notice& n);

// Shortens the notice until `fits` accepts it. It removes `changes` first, then the ends of long
// strings, and then whole lines. The link is removed only as a last resort. If no shortened version
// fits, this returns the notice unchanged.
notice shortened_until(const notice& whole, const std::function<bool(const notice&)>& fits);
// Shortens a notice that a receiver has rejected, if possible to half of its `size`.
notice halved(const notice& whole, const std::function<std::size_t(const notice&)>& size);

// Escapes control characters as printable() does, but keeps line breaks.
std::string printable_text(std::string_view text);
// Inserts a zero-width space into everything that a chat service would read as a mention.
std::string without_mentions(std::string_view text);
// Inserts a zero-width space into the link syntax of Markdown, HTML, Slack and Google Chat.
std::string without_links(std::string text);
std::string joined_lines(const std::vector<std::string>& lines);
std::string replace_each(std::string text, std::string_view what, std::string_view by);

}  // namespace oklog::output
