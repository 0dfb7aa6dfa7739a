// `oklog config export` prints the cluster's configuration or writes it to files.
#include <algorithm>
#include <map>

#include "cmd/oklog/config/config.h"
#include "cmd/oklog/flags.h"
#include "cmd/oklog/printer.h"
#include "oklog/api/list_api.h"
#include "oklog/api/saved_documents.h"
#include "oklog/query/list_file.h"

namespace oklog::cmd {
namespace {

// Replaces each array that holds a single string with that string, to make the YAML easier to read.
void unwrap_single_values(ordered_json& value) {
  if (!value.is_structured()) return;
  for (ordered_json& inner : value) unwrap_single_values(inner);
  if (!value.is_array() || value.size() != 1 || !value[0].is_string()) return;
  value = value[0].get<std::string>();
}

// Returns true if the object belongs in a team's export. Objects that the team can see but cannot
// change are left out.
bool is_exported_for(const access::topic_limit& topics, const config_object& object) {
  if (topics.every()) return true;
  if (object.kind->document != "alert") {
    return object.kind->document != "receiver" &&
           api::may_change_saved(topics, json_text(object.document));
  }
  if (std::ranges::count(texts_in(object.document, "notify"), "(hidden)") == 0) return true;
  (void)say(
      "config",
      "alert " + object.name + " was not exported, because only an admin can see its destination.",
      exit_done);
  return false;
}

class config_exporter {
 public:
  config_exporter(const config_cluster& cluster, const config_options& o)
      : cluster_(cluster), o_(o), to_files_(!o.paths.empty() && o.paths.front() != "-") {}

  env::awaitable<result<int>> run() {
    for (const config_kind& kind : config_kinds) {
      CO_TRY_LET(const auto objects, co_await cluster_.read(kind));
      for (const config_object& object : objects) {
        add_if_receiver(receivers_, object);
        if (!is_exported_for(cluster_.topics, object)) continue;
        CO_TRY(co_await add(object));
      }
    }
    std::string text = "# Apply this file with `oklog config apply`.\n";
    if (has_omitted_)
      text += "# Secrets are omitted as \"...\", which keeps their stored values.\n";
    text += config_yaml(all_);
    if (o_.json) text = json_text(all_) + "\n";
    if (to_files_) {
      const auto write = [&] { return write_files(text); };
      const result<> written = co_await env::offload(cluster_.by.environment().loop, write);
      if (!written) co_return fail(errc::io, "cannot write the export: " + written.error().what);
    } else if (!write_out(text)) {
      co_return fail(errc::io, "cannot write the export to standard output");
    }
    if (!has_list_hashes_) co_return exit_done;
    co_return say(
        "config",
        "lists were exported only as hashes, which are valid only on this cluster. To export them "
        "as files, an admin can run `oklog config export DIR` against an upgraded node.",
        exit_done);
  }

 private:
  env::awaitable<result<>> add(const config_object& object) {
    const config_kind& kind = *object.kind;
    const ordered_json whole = form_of(kind, object.document);
    list_ptr list;
    if (whole.contains("list") && to_files_ && cluster_.role == "admin") {
      CO_TRY_LET(list, co_await fetch_list(object));
    }
    has_list_hashes_ = has_list_hashes_ || (whole.contains("list") && !list);
    ordered_json form = ordered_json::object();
    form[kind.name_key()] = object.name;
    for (const auto& one : whole.items()) {
      form[one.key()] = one.value();
      if (one.key() == "list" && list) add_list_file(object, *list, form);
    }
    if (kind.document == "alert") name_receivers(form, receivers_);
    if (!o_.secrets && hide_form_secrets(form)) has_omitted_ = true;
    if (kind.document != "input" && kind.document != "format" && !o_.json)
      unwrap_single_values(form);
    all_[std::string(kind.section)].push_back(std::move(form));
    co_return result<>{};
  }

  // Returns the object's list, or null if the node is too old to return a drop rule's list entries.
  env::awaitable<result<list_ptr>> fetch_list(const config_object& object) const {
    std::string text = text_in(object.document, "entries");
    if (const std::string name = text_in(object.document, "list"); !name.empty()) {
      // The first request makes the node fetch the list from a peer if it has no local copy.
      const std::string find = "/store/lists/" + name + "?for=alert";
      const std::string download = "/-/lists/_files?name=" + name;
      auto body = co_await cluster_.ask(http::method::get, find);
      if (body) body = co_await cluster_.ask(http::method::get, download);
      if (!body) co_return with_context("cannot read the list of " + object.name, body.error());
      text = std::move(*body);
    }
    if (!text.ends_with('\n')) co_return list_ptr();
    co_return api::named_list(std::move(text));
  }

  // Writes the list with one entry per line. If that would not read back as the same list, for
  // example because an entry looks like a comment, writes the list's canonical text instead.
  void add_list_file(const config_object& object, const entry_list& list, ordered_json& form) {
    const std::string name = std::string(object.kind->section) + "-" + object.name + ".txt";
    const std::string entries = list.text().substr(list.text().find('\n') + 1);
    const auto again = read_list_file(entries, {list.mode(), ""});
    lists_[name] = again && again->text == list.text() ? entries : list.text();
    form["list"] = "lists/" + name;
    if (list.mode() == list_mode::exact) form["list-exact"] = true;
  }

  result<> write_files(const std::string& text) const {
    env::filesystem& fs = cluster_.by.environment().fs;
    std::string path = o_.paths.front();
    if (!path.ends_with(".yaml") && !path.ends_with(".yml")) path += "/config.yaml";
    const std::size_t name_begin = path.rfind('/') + 1;
    const std::string folder = name_begin == 0 ? "." : path.substr(0, name_begin);
    TRY(fs.make_dirs(lists_.empty() ? folder : folder + "/lists"));
    for (const auto& [name, entries] : lists_) {
      TRY(env::write_file(fs, folder + "/lists", name, entries));
    }
    return env::write_file(fs, folder, path.substr(name_begin), text);
  }

  const config_cluster& cluster_;
  const config_options& o_;
  bool to_files_;
  ordered_json all_ = ordered_json::object();
  standing::receivers receivers_;
  std::map<std::string, std::string> lists_;  // The contents of each list file.
  bool has_omitted_ = false;
  bool has_list_hashes_ = false;
};

}  // namespace

env::awaitable<result<int>> export_config(const config_cluster& cluster, const config_options& o) {
  if (o.secrets && cluster.role != "admin") {
    co_return fail(errc::invalid, "-secrets requires a token with the `admin` permission.");
  }
  config_exporter exporter(cluster, o);
  co_return co_await exporter.run();
}

}  // namespace oklog::cmd
