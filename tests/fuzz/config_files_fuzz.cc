// Fuzzes the YAML loader and its readers, and the conversion of files to the cluster's documents.
#include "cmd/oklog/config/files.h"
#include "oklog/base/assert.h"
#include "oklog/input/config.h"
#include "oklog/query/yaml/yaml.h"
#include "testing/sim/disk.h"

namespace {

using namespace oklog;
using namespace oklog::cmd;

constexpr wall_time now{std::chrono::seconds(1'800'000'000)};

config_files read_yaml(std::string_view text) {
  sim::disk disk;
  disk.plant_directory("/config");
  disk.plant_file("/config/oklog.yaml", std::string(text));
  disk.plant_file("/config/hook", "https://chat.example/hook\n");
  disk.plant_file("/config/list", "10.0.0.7\nbad.example\n");
  return read_config_files(disk, {"/config/oklog.yaml"});
}

void check_message(const std::string& message) {
  ASSERT(message.find("/config/oklog.yaml") != message.npos, "the error names the file");
  ASSERT(message.find('\x1b') == message.npos, "the error cannot control a terminal");
}

void check_loader(const std::string& text) {
  const auto file = load_yaml(text);
  for (const error& mistake : file ? file->mistakes : std::vector{file.error()}) {
    const std::string& message = mistake.what;
    ASSERT(message.starts_with("line "), "the message has a line number");
  }
  const auto config = input::read_config(text);
  if (!config || text.starts_with(input::config_part_mark)) return;
  ASSERT(file.has_value(), "an agent accepts only what the loader accepts");
  ASSERT(config->mistakes.empty() || !file->mistakes.empty(), "an agent is never stricter");
}

// Exports the object as YAML, which must be read back as the same object.
void check_export(const typed_object& typed) {
  ordered_json form = typed.form;
  form[typed.kind->name_key()] = typed.name;
  ordered_json sections;
  sections[std::string(typed.kind->section)].push_back(form);
  const config_files again = read_yaml(config_yaml(sections));
  ASSERT(again.objects.size() == 1 && again.objects[0].name == typed.name &&
             again.objects[0].form == typed.form,
         "the object round-trips");
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string text(reinterpret_cast<const char*>(data), size);
  check_loader(text);
  const config_files read = read_yaml(text);
  for (const std::string& mistake : read.mistakes) check_message(mistake);
  const standing::receivers receivers{{"chat", {{"https://chat.example/hook"}, {}}}};
  for (const typed_object& typed : read.objects) {
    config_object object{typed.kind, typed.name, {}};
    const result<> applied =
        apply_form(object, typed.form, typed.list ? typed.list->text() : "", receivers, now);
    if (!applied) {
      check_message(typed.mistake(applied.error()));
      continue;
    }
    ASSERT(form_of(*typed.kind, object.document).is_object(), "the document can be exported");
    // The form of an input includes runtime state, which a file must not contain.
    if (typed.kind->section != "inputs") check_export(typed);
  }
  return 0;
}
