#include "oklog/logql/line_template.h"

#include "oklog/base/text.h"

namespace oklog::logql {

struct line_template::program {
  std::vector<std::string> texts;  // one before each name, and one at the end
  std::vector<std::string> names;
};

result<line_template> line_template::parse(std::string_view text, const zone_finder&) {
  program p;
  for (std::size_t open = text.find("{{"); open != text.npos; open = text.find("{{")) {
    const std::size_t close = text.find("}}", open);
    if (close == text.npos) return fail(errc::invalid, "unclosed action");
    const std::string_view action = trim(text.substr(open + 2, close - open - 2));
    if (!action.starts_with('.') || action.find_first_of(" |") != action.npos) {
      return fail(errc::invalid, "only {{.name}} is supported");
    }
    p.texts.emplace_back(text.substr(0, open));
    p.names.emplace_back(action.substr(1));
    text.remove_prefix(close + 2);
  }
  p.texts.emplace_back(text);
  line_template t;
  t.program_ = std::make_shared<const program>(std::move(p));
  return t;
}

result<> line_template::render(const template_input& in, std::string& out) const {
  for (std::size_t i = 0; i < program_->texts.size(); ++i) {
    out += program_->texts[i];
    if (i < program_->names.size()) out += in.label(program_->names[i]);
  }
  return {};
}

std::optional<std::vector<std::string>> line_template::label_names() const {
  return program_->names;
}

}  // namespace oklog::logql
