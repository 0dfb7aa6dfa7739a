#include "features/loki/logql/template/line_template.h"

#include "features/loki/logql/template/program.h"

namespace oklog::logql {

result<line_template> line_template::parse(std::string_view text, const zone_finder& zones) {
  TRY_LET(templates::program parsed, templates::parse_program(text, zones));
  line_template t;
  t.program_ = std::make_shared<const templates::program>(std::move(parsed));
  return t;
}

result<> line_template::render(const template_input& in, std::string& out) const {
  const std::size_t size = out.size();
  result<> done = templates::run_program(*program_, in, out);
  if (!done) out.resize(size);
  return done;
}

std::optional<std::vector<std::string>> line_template::label_names() const {
  if (program_->reads_all_labels) return std::nullopt;
  return program_->labels;
}

}  // namespace oklog::logql
