// Remembers where the -config file sets each flag, so that an error about the flag can name the
// line. The places belong to the current thread, because a reload checks the file on another one.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "oklog/base/result.h"

namespace oklog::cmd {

struct flag_place {
  std::string flag;  // This has no dash. It is "ingesters" for the address of an ingester.
  std::string value;
  std::string place;  // This is empty for a value on the command line.
};
void set_flag_places(std::vector<flag_place> places);

// Returns a prefix for a message, such as "agent.yaml: line 3: ", or an empty string if the value
// does not come from the file. Without `value`, it names the flag's first value.
std::string place_of_flag(std::string_view flag, std::optional<std::string_view> value = {});
// Puts the place and "-FLAG: " in front of the error's message.
error at_flag(const std::string& flag, error e, std::optional<std::string_view> value = {});
// Returns an `invalid` error whose message is the place of `flag`, followed by `sentence`.
error invalid_flag(std::string_view flag, const std::string& sentence);

}  // namespace oklog::cmd
