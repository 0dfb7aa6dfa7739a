// Appends a message's metadata to its text as key=value pairs, so that both text searches and field
// queries can find the metadata.
#pragma once

#include <string>
#include <string_view>

#include "oklog/query/level.h"

namespace oklog::intake {

// Appends "name=value", after a space unless `text` is empty. Values that could be misparsed, such
// as those with spaces, are quoted and escaped. Invalid characters in the name become "_".
void append_field(std::string& text, std::string_view name, std::string_view value);

// Appends the level that came with a message, unless the message has its own. `may_be_default`
// means that the sender may give this level to a whole stream, so any level in the message wins.
void append_sent_level(std::string& fields, std::string_view message, line_level sent,
                       bool may_be_default);

// Appends `fields` to the message. If the message ends with a JSON object, the fields are inserted
// before it, because the object would otherwise be treated as plain text.
std::string with_fields(std::string_view message, std::string_view fields);
// Does the same without allocating a new string. The result is a view of `message` or `buffer`.
std::string_view with_fields(std::string_view message, std::string_view fields,
                             std::string& buffer);

}  // namespace oklog::intake
