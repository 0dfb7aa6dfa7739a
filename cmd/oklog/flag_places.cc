#include "cmd/oklog/flag_places.h"

#include <utility>

namespace oklog::cmd {
namespace {

thread_local std::vector<flag_place> known_flag_places;

}  // namespace

void set_flag_places(std::vector<flag_place> places) {
  known_flag_places = std::move(places);
}

std::string place_of_flag(std::string_view flag, std::optional<std::string_view> value) {
  for (const flag_place& known : known_flag_places) {
    if (known.flag == flag && (!value || known.value == *value)) return known.place;
  }
  return "";
}

error at_flag(const std::string& flag, error e, std::optional<std::string_view> value) {
  return with_context(place_of_flag(flag, value) + "-" + flag, std::move(e));
}

error invalid_flag(std::string_view flag, const std::string& sentence) {
  return fail(errc::invalid, place_of_flag(flag) + sentence);
}

}  // namespace oklog::cmd
