#include "cmd/oklog/mask_flags.h"

namespace oklog::cmd {

void declare_masks(flags& f, text_rules& rules) {
  f.add("mask", rules.masks,
        "replace matches of this regex with *** before lines are stored (repeatable). If the regex "
        "has capture groups, as in 'password=(\\S+)', only the groups are replaced");
  f.add("strip-color", rules.strip_color, "remove color codes from lines before they are stored");
}

std::optional<int> read_masks(const flags& f, const text_rules& rules,
                              std::shared_ptr<const text_filter>& to) {
  for (const std::string& mask : rules.masks) {
    text_rules one;
    one.masks = {mask};
    const auto valid = make_text_filter(one);
    if (!valid) return f.wrong_value("mask", mask, valid.error().what);
  }
  auto filter = make_text_filter(rules);
  if (!filter) return f.wrong("mask", filter.error().what);
  to = std::move(*filter);
  return std::nullopt;
}

}  // namespace oklog::cmd
