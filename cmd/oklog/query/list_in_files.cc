#include "cmd/oklog/query/list_in_files.h"

#include "cmd/oklog/machine_zones.h"
#include "cmd/oklog/printer.h"
#include "cmd/oklog/query/explain.h"
#include "cmd/oklog/query/list_report.h"
#include "cmd/oklog/verbs.h"
#include "oklog/input/first_date.h"
#include "oklog/intake/event_time.h"
#include "oklog/query/terminal.h"

namespace oklog::cmd {
namespace {

class file_sightings final : public grep_sink {
 public:
  file_sightings(env::environment e, time_histogram empty, const std::vector<named_file>& files)
      : env_(e), files_(files), counts_(std::move(empty)) {}

  void print(std::size_t, searched_piece&) const override {}
  bool begin_file(std::size_t file) override {
    const auto now =
        static_cast<std::uint64_t>(std::max<std::int64_t>(unix_ms(env_.clock.now()), 1));
    const env::zone_ptr zone = machine_zones(env_)->local();
    times_ = std::make_unique<intake::event_time>(now, zone);
    if (files_[file].is == named_file::kind::plain) {
      times_->set_slashes(input::date_order_in(env_.fs, files_[file].path, zone));
    }
    place_ = std::make_shared<const label_set>(std::vector<label>{{"host", files_[file].name}});
    return true;
  }
  bool take(std::size_t, const searched_piece& found) override {
    for (const line_hit& hit : found.hits) {
      record_view line;
      line.text = found.text.substr(hit.begin, hit.size);
      line.id = ulid::lowest(times_->own_date(line.text).value_or(0));
      line.labels = &place_;
      counts_.add(line);
    }
    return !output_unread() && !counts_.full();
  }
  bool end_file(std::size_t) override { return true; }
  void trouble(std::size_t file, const std::string& why) override {
    covered_.add_missing(gap_kind::unreadable, files_[file].name + ": " + why);
  }
  void warn(std::size_t file, const std::string& warning) override {
    warn_about_file(files_[file], warning);
  }

  const time_histogram& counts() const { return counts_; }
  const coverage& covered() const { return covered_; }

 private:
  env::environment env_;
  const std::vector<named_file>& files_;
  time_histogram counts_;
  coverage covered_;
  std::unique_ptr<intake::event_time> times_;
  labels_ptr place_;
};

}  // namespace

env::awaitable<int> list_in_files(env::environment e, const query_options& o, grep_task task) {
  auto empty = histogram_of(o, ulid_min, ulid_max, e);
  if (!empty) co_return complain(empty.error().what);
  file_sightings seen(e, std::move(*empty), task.files);
  task.wants = piece_wants::hits;
  const boot_time begun = e.clock.boot();
  const std::uint64_t bytes = co_await grep_files(e, task, seen);
  const auto printed = print_sightings(o, answer_of(o, seen.counts(), seen.covered()), "files");
  if (const int* code = std::get_if<int>(&printed)) co_return *code;
  explain_texts(o, task.files.size(), bytes, seen.counts().total(), e.clock.boot() - begun);
  for (const std::string& why : seen.covered().missing) (void)complain(printable(why));
  if (!seen.covered().missing.empty() && !o.allow_partial) co_return exit_partial;
  co_return std::get<printed_counts>(printed).found ? exit_done : exit_failed;
}

}  // namespace oklog::cmd
