// The body of an answer on its way to standard output.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "cmd/oklog/printer.h"
#include "cmd/oklog/query/request.h"
#include "cmd/oklog/query/table.h"

namespace oklog::cmd {

class answer_printer {
 public:
  explicit answer_printer(const query_options& o);

  // Prints only the records (as they came, without line feed) of which `wanted` says yes.
  void choose(std::function<bool(std::string_view)> wanted) { wanted_ = std::move(wanted); }

  // Another answer begins: the last one may have broken off in the middle of a record.
  void begin_anew() {
    lines_.begin_anew();
    records_.begin_anew();
  }

  // These return false where nobody reads our output any more.
  // The next bytes, cut anywhere.
  bool feed(std::string_view bytes);
  // One line, without its line feed.
  bool line(std::string_view text);
  // Ends the last line. More may follow all the same.
  bool finish();

  // Something was printed.
  bool begun() const { return begun_; }
  // Nobody reads our output any more.
  bool unread() const { return unread_; }
  // Something was found: a record, or a count that is not 0.
  bool found() const { return found_ || records_.records() > 0; }
  // Returns the beginning of the response, in which a hint can look for a field's name.
  std::string_view first_records() const { return first_records_; }

 private:
  void keep_first_records(std::string_view bytes);
  void add(std::string_view text);
  std::string with_pod_as_origin(std::string_view record);
  bool flush(std::size_t least = 1);

  record_printer records_;
  std::optional<record_table> table_;  // of -fields and -o csv
  line_cutter lines_;
  std::function<bool(std::string_view)> wanted_;
  bool json_;
  bool count_;
  bool pod_prefix_;
  origin_reader origins_;
  bool found_ = false;
  bool begun_ = false;
  bool unread_ = false;
  std::string out_;
  std::string first_records_;
};

// Prints the whole body. Nothing where it came whole; else the exit code, all having been said.
env::awaitable<std::optional<int>> print_body(http::client_response& r, answer_printer& to);

// Asks what the flags say and prints the answer, in the order in which it comes. The exit code.
env::awaitable<int> print_all(query_session& s, answer_printer& to);

}  // namespace oklog::cmd
