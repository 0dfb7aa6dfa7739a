#include "cmd/oklog/keep/keep_screen.h"

#include <algorithm>

#include "cmd/oklog/human.h"
#include "oklog/query/terminal.h"

namespace oklog::cmd {
namespace {

std::string bucket_time_text(duration time) {
  return time > duration::zero() ? format_long_duration(time) : "never";
}

// Returns a phrase such as "7d on disk and 2y in the bucket".
std::string keep_time_text(const keep_time& time, bool mention_bucket) {
  const std::string disk = format_long_duration(time.disk) + " on disk";
  if (time.bucket > duration::zero()) {
    return disk + " and " + format_long_duration(time.bucket) + " in the bucket";
  }
  return mention_bucket ? disk + " and not in the bucket" : disk;
}

// "1h", "57m", "40s"
std::string wait_text(duration d) {
  using namespace std::chrono;
  if (d > hours(3)) return format_long_duration(round<hours>(d));
  if (d >= minutes(1)) return format_long_duration(round<minutes>(d));
  return format_long_duration(d);
}

std::string size_cell(std::uint64_t bytes) {
  return bytes == 0 ? "-" : bytes_text(bytes);
}

std::vector<std::string> kept_row(const api::kept_topic& t, bool with_bucket) {
  std::string disk = format_long_duration(t.in_force.disk);
  std::string bucket = bucket_time_text(t.in_force.bucket);
  for (const api::pending_time& next : t.pending) {
    std::string& cell = next.where == "disk" ? disk : bucket;
    cell += " -> " + bucket_time_text(next.to);
  }
  std::vector<std::string> row{
      printable(t.topic),       t.rule ? "own" : "default",
      size_cell(t.bytes_a_day), disk,
      size_cell(t.disk_bytes),  t.disk_since ? hour_text(t.disk_since) : "-"};
  if (!with_bucket) return row;
  row.insert(row.end(), {bucket, size_cell(t.bucket_bytes),
                         t.bucket_since ? format_rfc3339(*t.bucket_since).substr(0, 10) : "-"});
  return row;
}

std::string pending_lines(const api::kept_topic& t) {
  if (t.pending.empty()) return "";
  std::string text = printable(t.topic) + ":";
  for (const api::pending_time& next : t.pending) {
    text += text.back() == ':' ? " " : "; ";
    if (next.to == duration::zero()) {
      text += "its lines will be removed from the bucket in ";
    } else {
      text += format_long_duration(next.to);
      text += next.where == "disk" ? " retention on disk takes effect in "
                                   : " retention in the bucket takes effect in ";
    }
    text += wait_text(next.in);
  }
  return wrapped(text + ". To cancel this change, run:") + "  " +
         printable(keep_command(t.topic, t.undo_rule)) + "\n";
}

std::string waiting_rules(const api::keep_list& list) {
  std::string out = "Retention rules will take effect once these nodes are upgraded:\n";
  for (const std::string& node : list.waits_for) out += "  " + printable(node) + "\n";
  for (const api::kept_topic& t : list.topics) {
    if (!t.rule) continue;
    out += printable(t.topic) + " will then be kept for ";
    out += keep_time_text(*t.rule, !list.bucket.empty()) + ".\n";
  }
  return out;
}

std::string bucket_summary(const api::keep_list& list) {
  std::uint64_t bytes = 0;
  double dollars = 0;
  for (const api::kept_topic& t : list.topics) {
    bytes += t.bucket_bytes;
    dollars += t.dollars_a_month;
  }
  return wrapped("These topics use " + bytes_text(bytes) + " in " + printable(list.bucket) +
                 ", which costs " + dollars_text(dollars) + " a month at list prices.");
}

// Returns a phrase that compares two sizes, beginning like "1.4 GB instead of 5.6 GB".
std::string size_change(std::uint64_t before, std::uint64_t after) {
  if (before == after) return bytes_text(after) + ", as before";
  const std::string both = bytes_text(after) + " instead of " + bytes_text(before);
  return after < before ? both + ", which saves " + bytes_text(before - after)
                        : both + ", which is " + bytes_text(after - before) + " more";
}

std::string cost_lines(const api::keep_plan& plan) {
  if (plan.measured == duration::zero()) return "";
  std::string out =
      wrapped(bytes_text(plan.bytes_a_day) +
                  " per day including replicas, measured over the last " + wait_text(plan.measured),
              "  rate:    ");
  // The node averages over at least an hour, even if the first line arrived a minute ago.
  if (plan.measured <= std::chrono::hours(1)) {
    out += "           The topic has less than an hour of recent lines, so this may be too low.\n";
  }
  out += wrapped(size_change(plan.cost_before.disk_bytes, plan.cost_after.disk_bytes) +
                     ", including " + format_long_duration(plan.trash) + " in the trash; " +
                     bytes_text(plan.disk_free_bytes) + " is free",
                 "  disks:   ");
  const api::keep_cost& before = plan.cost_before;
  const api::keep_cost& after = plan.cost_after;
  if (before.bucket_bytes == 0 && after.bucket_bytes == 0) return out;
  std::string price = dollars_text(after.dollars_a_month) + " a month";
  if (dollars_text(after.dollars_a_month) != dollars_text(before.dollars_a_month)) {
    price += " instead of " + dollars_text(before.dollars_a_month);
  }
  price += ", at list prices";
  return out + wrapped(size_change(before.bucket_bytes, after.bucket_bytes) + "; " + price,
                       "  bucket:  ");
}

std::string stored_lines_text(const api::stored_lines& stored) {
  if (stored.bytes == 0) return "";
  std::string text = bytes_text(stored.bytes) + " is currently on disk";
  if (stored.until) text += ", and the last of it expires at " + hour_text(stored.until);
  text += ".";
  if (stored.overdue_bytes > 0) {
    text += " " + bytes_text(stored.overdue_bytes) +
            " will move to the trash when this change takes effect.";
  }
  if (stored.shared_bytes > 0) {
    text += " " + bytes_text(stored.shared_bytes) +
            " shares partitions with topics that have longer retention, so it will remain until "
            "those partitions expire.";
  }
  if (stored.held_bytes > 0) {
    text += " " + bytes_text(stored.held_bytes) +
            " from other topics is in the same partitions and will be kept for just as long.";
  }
  return wrapped(text, "  stored:  ");
}

// If the note ends with a command, prints the command on its own line so that it is easy to copy.
std::string note_lines(const api::notice& note) {
  const std::string text = printable(note.text);
  if (!note.values.contains("command")) return wrapped(text, "! ");
  const std::string command = printable(note.values.at("command"));
  const std::string ending = " `" + command + "`";
  if (!text.ends_with(ending)) return wrapped(text, "! ");
  return wrapped(text.substr(0, text.size() - ending.size()) + ":", "! ") + "    " + command + "\n";
}

std::string effect_line(const api::keep_plan& plan) {
  std::string text;
  if (plan.delay.disk > duration::zero()) {
    text = "the shorter disk retention takes effect in " + wait_text(plan.delay.disk);
  }
  if (plan.delay.bucket > duration::zero()) {
    text += text.empty() ? "the shorter bucket retention takes effect in "
                         : ", and the shorter bucket retention in ";
    text += wait_text(plan.delay.bucket);
  }
  const auto waits = [](const api::notice& n) { return n.code == "keep_waits_for_upgrade"; };
  if (std::ranges::any_of(plan.notes, waits)) {
    text = text.empty() ? "after the upgrade" : "after the upgrade, " + text;
  } else if (text.empty()) {
    text = "immediately";
  } else if (plan.saved) {
    text += ". Run `oklog retention` to see how to cancel the change.";
  }
  return wrapped(text, "  when:    ");
}

}  // namespace

std::string keep_list_screen(const api::keep_list& list) {
  const bool with_bucket = !list.bucket.empty();
  std::vector<std::vector<std::string>> rows{
      {"TOPIC", "RULE", "A DAY", "ON DISK", "SIZE", "SINCE"}};
  if (with_bucket) rows.front().insert(rows.front().end(), {"IN BUCKET", "SIZE", "SINCE"});
  for (const api::kept_topic& t : list.topics) rows.push_back(kept_row(t, with_bucket));
  std::string out = list.topics.empty() ? "No lines are stored.\n" : columns(rows) + "\n";
  out += wrapped("Topics without a rule are kept for " + keep_time_text(list.others, false) +
                 (with_bucket ? " (-store.segment-retain, -bucket.keep)."
                              : " (-store.segment-retain). There is no bucket.") +
                 " Sizes on disk include replicas.");
  if (with_bucket) out += bucket_summary(list);
  for (const api::kept_topic& t : list.topics) out += pending_lines(t);
  if (!list.waits_for.empty()) out += waiting_rules(list);
  for (const std::string& sentence : list.missing) {
    out += wrapped("The sizes are incomplete: " + printable(sentence), "! ");
  }
  return out;
}

std::string keep_plan_screen(const api::keep_plan& plan) {
  const bool with_bucket = plan.before.bucket > duration::zero();
  std::string head = printable(plan.topic) + (plan.saved ? " will" : " would");
  head += plan.removes ? " use the default retention and be kept for " : " be kept for ";
  head += keep_time_text(plan.after, with_bucket);
  if (plan.before != plan.after) head += ", instead of " + keep_time_text(plan.before, false);
  std::string out =
      wrapped(head + ".") + cost_lines(plan) + stored_lines_text(plan.stored) + effect_line(plan);
  for (const api::notice& note : plan.notes) out += note_lines(note);
  return out;
}

std::string kept_bucket_text(duration before, duration after) {
  const std::string change = after == before ? "stays at " + format_long_duration(before)
                                             : "increases from " + format_long_duration(before) +
                                                   " to match the disk retention";
  return wrapped("The bucket retention " + change +
                 ". To stop keeping this topic in the bucket, add `-bucket none`.");
}

api::notice bucket_unsaid_refusal(const api::keep_plan& plan) {
  const std::string effect =
      plan.shortened_objects
          ? count_text(*plan.shortened_objects) + " of its objects would be deleted early"
          : "any objects that it has there would be deleted early (the nodes cannot count them at "
            "the moment)";
  const keep_time both{plan.after.disk, plan.before.longest()};
  return {"a new rule without -bucket would remove the topic " + plan.topic +
              " from the bucket, so " + effect +
              ". Nothing was changed. To keep the objects, run `" + keep_command(plan.topic, both) +
              "`. To delete them, run `" + keep_command(plan.topic, plan.after) + "`",
          "keep_bucket_unsaid"};
}

std::string keep_obstacles(const api::keep_plan& plan, bool anyway) {
  if (plan.refusal) return printable(plan.refusal->text);
  if (plan.objections.empty() || anyway) return "";
  std::string out = "the topic " + printable(plan.topic) + " may be needed for longer than " +
                    format_long_duration(plan.after.longest()) + ":\n";
  for (const api::notice& objection : plan.objections) {
    out += wrapped(printable(objection.text), "  - ");
  }
  return out + "Nothing was changed. To apply the change regardless, add -anyway.";
}

}  // namespace oklog::cmd
