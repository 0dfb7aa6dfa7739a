#include "node/store/column_switch.h"

#include <algorithm>
#include <utility>

#include "node/notices.h"
#include "oklog/base/json.h"
#include "oklog/env/repeat.h"

namespace oklog::node {
namespace {

constexpr const char* column_choice_file = "columns.json";
constexpr std::uint64_t column_choice_bytes_max = 4096;
constexpr duration columns_look_every = std::chrono::seconds(1);
constexpr duration unsaved_choice_logged_every = std::chrono::seconds(30);

// Returns the data directory features that the store's segments require.
unsigned uses_of_segments(const store_log& log) {
  unsigned uses = 0;
  for (const segment_ptr& s : log.live()) {
    if (s->footer.has_columnar_blocks()) uses |= uses_columns;
    if (s->footer.by_service) uses |= uses_columns | uses_services;
  }
  return uses;
}

api::notice about_store(notice_code code, const cluster::store_entry& store) {
  return make_notice(code, {{"id", format(store.id)}, {"api", store.api}});
}

}  // namespace

column_switch::column_switch(env::environment env, const membership& members, storer& store,
                             new_formats& formats, metrics_registry& registry)
    : env_(env),
      members_(members),
      store_(store),
      formats_(formats),
      writing_(registry.make_gauge("oklog_store_writes_columns",
                                   "1 while this store writes structured lines as columns.")),
      writing_templates_(registry.make_gauge(
          "oklog_store_writes_templates", "1 while this store writes free text as templates.")) {}

env::awaitable<void> column_switch::open() {
  co_await read_saved();
  const cluster::store_entry& self = store_.roster().self();
  choice_ = saved_ != choice::none ? saved_ : choice_without_file();
  templates_ = saved_ != choice::none ? saved_templates_ : self.templates;
  // A store whose data is older than the choice for templates is not part of a new cluster.
  const bool has_past = choice_ != choice::none || (self.reads == 0 && store_.log().segments() > 0);
  if (templates_ == choice::none && has_past) templates_ = choice::undecided;
  if (const auto flag = store_.options().columns) apply_flag(*flag);
  store_.roster().open_columns(choice_, templates_);
  data_directory& directory = store_.log().directory();
  const unsigned uses = uses_of_segments(store_.log());
  if (directory.in_force(uses)) co_return;
  // The directory's format can be older than its segments if they were restored from a backup.
  const auto raise = [&directory, uses] { return directory.allow(uses); };
  const auto raised = co_await env::offload(env_.loop, raise);
  if (raised) co_return;
  env_.log.error("cannot record in oklog.json that the store contains columns",
                 {{"err", raised.error().what}});
}

void column_switch::apply_flag(bool columns) {
  const bool all = columns && store_.options().templates;
  declines_templates_ = columns && !all;
  // An `on` that predates templates was no decision against them, so the status still offers them.
  const bool predates =
      declines_templates_ && choice_ == choice::on && templates_ == choice::undecided;
  if (!predates) templates_ = all ? choice::on : choice::off;
  choice_ = columns ? choice::on : choice::off;
}

env::awaitable<void> column_switch::read_saved() {
  const std::string path = store_.log().directory().file(column_choice_file);
  const auto read = [&] { return env::read_file(env_.fs, path, column_choice_bytes_max); };
  const auto text = co_await env::offload(env_.loop, read);
  if (!text && text.error().code == errc::not_found) co_return;
  const json saved = text ? parse_json(*text) : json();
  saved_ = cluster::parse_column_choice(text_in(saved, "choice"));
  saved_templates_ = cluster::parse_column_choice(text_in(saved, "templates"));
  if (saved_templates_ == choice::none) saved_templates_ = choice::undecided;
  if (saved_ == choice::none) {
    env_.log.warn(
        "cannot read this store's saved choice for columns, so the value in its roster is used",
        {{"file", path}, {"err", text ? "the file is damaged" : text.error().what}});
  }
}

// Recovers the store's choice of format from the roster, which is unchanged since shutdown.
cluster::column_choice column_switch::choice_without_file() const {
  const cluster::store_entry& self = store_.roster().self();
  if (cluster::keeps_up(self.reads, cluster::columns_format)) return self.columns;
  // A store that never joined a cluster got its segments by copying, not from an older version.
  const bool has_columns = uses_of_segments(store_.log()) != 0;
  if (!self.admitted && has_columns) return choice::default_on;
  // The backup of a cluster that never chose a format has no file with the choice.
  const data_directory& directory = store_.log().directory();
  const bool restored_as_text = directory.in_force(uses_hold) && !directory.columns_in_force();
  if (!self.admitted && !(restored_as_text && store_.log().segments() > 0)) return choice::none;
  return has_columns ? choice::none : choice::undecided;
}

void column_switch::choose() {
  const cluster::roster& all = store_.roster().roster();
  choice_ = follow_cluster(choice_, all);
  if (!declines_templates_) templates_ = follow_templates(templates_, all);
  if (choice_ != choice::none) {
    // The choice for columns was adopted from a version that does not support templates.
    if (templates_ == choice::none) templates_ = choice::undecided;
  } else if (formats_.knows_all() && (merges_ || !members_.others().empty())) {
    // No store has chosen between text and columns, so the cluster must be new.
    const bool all_read = formats_.outdated(cluster::columns_format).empty();
    choice_ = all_read ? choice::default_on : choice::undecided;
    templates_ = std::max(templates_, choice_);
  }
}

env::awaitable<void> column_switch::look() {
  if (std::exchange(looking_, true)) co_return;
  choose();
  co_await save();
  const cluster::store_entry& self = store_.roster().self();
  if (self.columns != choice_ || self.templates != templates_) {
    co_await store_.roster().set_columns(choice_, templates_);
  }
  if (wants_columns(choice_) && !store_.log().directory().columns_in_force()) {
    co_await formats_.look();
  }
  switch_store();
  switch_templates();
  warn_of_conflict();
  looking_ = false;
}

env::awaitable<void> column_switch::before_merge() {
  if (!std::exchange(merges_, true)) co_await look();
}

env::awaitable<void> column_switch::run() {
  return env::every(env_.loop, columns_look_every, [this] { return look(); });
}

// Writes no file until the store has chosen text or columns, as older versions warn about the file.
env::awaitable<void> column_switch::save() {
  if (choice_ == saved_ && templates_ == saved_templates_) co_return;
  if (choice_ == choice::none || (choice_ == choice::undecided && saved_ == choice::none))
    co_return;
  const ordered_json choices{{"choice", name(choice_)}, {"templates", name(templates_)}};
  const std::string text = json_text(choices) + "\n";
  const std::string& directory = store_.log().directory().path();
  const auto write = [&] { return env::write_file(env_.fs, directory, column_choice_file, text); };
  const auto written = co_await env::offload(env_.loop, write);
  const boot_time now = env_.clock.boot();
  if (written) {
    saved_ = choice_;
    saved_templates_ = templates_;
  } else if (!failure_logged_ || now - *failure_logged_ >= unsaved_choice_logged_every) {
    failure_logged_ = now;
    env_.log.error(
        "cannot save this store's choice for columns, so it may be lost at the next restart",
        {{"err", written.error().what}});
  }
}

void column_switch::switch_store() {
  store_log& log = store_.log();
  const bool on = wants_columns(choice_) && all_want_columns(store_.roster().roster()) &&
                  log.directory().columns_in_force();
  log.write_by_service(formats_.may_sort_by_service());
  if (on == log.writes_columns()) return;
  log.write_columns(on);
  writing_.set(on ? 1 : 0);
  env_.log.info(
      on ? "structured lines are stored as columns"
         : "all lines are stored as text, because columns are not enabled on every store");
}

void column_switch::switch_templates() {
  store_log& log = store_.log();
  const bool on = log.writes_columns() && wants_columns(templates_) &&
                  all_want_templates(store_.roster().roster());
  if (on == log.writes_templates()) return;
  log.write_templates(on);
  writing_templates_.set(on ? 1 : 0);
  env_.log.info(
      on ? "free text is stored as templates"
         : "free text is stored as plain text, because templates are not enabled on every store");
}

void column_switch::warn_of_conflict() {
  const std::vector<api::notice> conflicts = turned_off_by();
  const bool warned = std::exchange(warned_, !conflicts.empty());
  if (warned || conflicts.empty()) return;
  env_.log.warn(templates_ == choice::on ? "-store.columns all is overridden by another store"
                                         : "-store.columns on has no effect",
                {{"reason", conflicts.front().text}});
}

std::vector<api::notice> column_switch::turned_off_by() const {
  std::vector<api::notice> all;
  if (choice_ != choice::on) return all;
  for (const cluster::store_entry* store : store_.roster().roster().counted()) {
    if (store->id == store_.roster().store()) continue;
    if (store->columns == choice::off) all.push_back(about_store("columns_turned_off", *store));
    const bool declines = store->templates == choice::off || store->templates == choice::undecided;
    if (templates_ == choice::on && store->columns == choice::on && declines) {
      all.push_back(about_store("templates_turned_off", *store));
    }
  }
  return all;
}

// Running stores that have not chosen columns yet get no note, as they will do so within seconds.
std::vector<api::notice> column_switch::notes() const {
  std::vector<api::notice> all = turned_off_by();
  if (!all.empty() || !wants_columns(choice_)) return all;
  for (const cluster::store_entry* store : store_.roster().roster().counted()) {
    const cluster::member* member = members_.find(store->id);
    const bool away = member == nullptr || !in_service(*member);
    const bool reads = cluster::keeps_up(store->reads, cluster::columns_format);
    if (away && reads && !wants_columns(store->columns)) {
      all.push_back(about_store("columns_wait_for_store", *store));
    } else if (wants_columns(templates_) && wants_columns(store->columns) &&
               !wants_columns(store->templates) && (away || store->templates == choice::none)) {
      all.push_back(about_store("templates_wait_for_store", *store));
    }
  }
  return all;
}

}  // namespace oklog::node
