#include "input/kafka/kafka_consumer.h"

#include <algorithm>
#include <array>
#include <span>

#include "input/kafka/kafka_restore.h"
#include "oklog/env/scheduler.h"

namespace oklog::input {
namespace {

constexpr int question_ms = 500;  // The timeout for a request to a broker.
constexpr int metadata_ms = 1500;
constexpr int place_ms = 5000;    // The timeout if reading cannot start without the response.
constexpr int warning_level = 4;  // In syslog levels, which librdkafka uses, lower is more severe.
constexpr duration leave_max = std::chrono::seconds(3);
constexpr duration join_max = std::chrono::seconds(30);

int whole_ms(duration d) {
  return static_cast<int>(std::chrono::ceil<std::chrono::milliseconds>(d).count());
}

// Closing a consumer serves its remaining messages, and librdkafka aborts if it has no callback for
// them. They have not been committed, so the partition's next owner reads them.
void discard_message(rd_kafka_message_t*, void*) {}

using kafka_metadata =
    std::unique_ptr<const rd_kafka_metadata_t, decltype(kafka_library::metadata_destroy)>;

// Requests the metadata of one topic, or of all topics if `topic` is null. Returns null on failure.
kafka_metadata metadata_of(const kafka_library& library, rd_kafka_t* client,
                           rd_kafka_topic_t* topic) {
  const rd_kafka_metadata_t* got = nullptr;
  (void)library.metadata(client, topic == nullptr ? 1 : 0, topic, &got, metadata_ms);
  return {got, library.metadata_destroy};
}

}  // namespace

result<> kafka_consumer::check(const kafka_library& library,
                               const std::vector<kafka_setting>& settings) {
  TRY_LET(rd_kafka_conf_t* const conf, make_kafka_conf(library, settings));
  library.conf_destroy(conf);
  return {};
}

kafka_consumer::kafka_consumer(const kafka_library& library, kafka_subscription what,
                               kafka_start_offsets& places, const env::clock& clock)
    : library_(library),
      what_(std::move(what)),
      places_(places),
      clock_(clock),
      start_(start_of(what_.settings)),
      checker_(library, what_.settings),
      failure_(library, what_.settings),
      joining_since_(clock.boot()),
      connection_error_(what_.trouble),
      trouble_(what_.trouble) {
  // If an offset is out of range, resume at the oldest remaining message even with `latest`.
  if (start_ == kafka_start::latest) what_.settings.push_back({"auto.offset.reset", "earliest"});
  // Request end-of-partition events. The last message does not reveal the end offset, because
  // transaction markers also use offsets.
  what_.settings.push_back({"enable.partition.eof", "true"});
}

result<std::unique_ptr<kafka_consumer>> kafka_consumer::open(const kafka_library& library,
                                                             kafka_subscription what,
                                                             kafka_start_offsets& places,
                                                             const env::clock& clock) {
  std::unique_ptr<kafka_consumer> made(new kafka_consumer(library, std::move(what), places, clock));
  TRY_LET(rd_kafka_conf_t* const conf, make_kafka_conf(library, made->what_.settings));
  library.conf_set_opaque(conf, made.get());
  library.conf_set_rebalance_cb(conf, &kafka_consumer::rebalance);
  library.conf_set_error_cb(conf, &kafka_consumer::on_error);
  library.conf_set_consume_cb(conf, &discard_message);
  library.conf_set_log_cb(conf, &kafka_consumer::on_log);
  std::array<char, kafka_why_bytes_max> why{};
  made->handle_ = library.make(RD_KAFKA_CONSUMER, conf, why.data(), why.size());
  if (made->handle_ == nullptr) {
    library.conf_destroy(conf);
    return fail(errc::invalid, "librdkafka: " + std::string(why.data()));
  }
  (void)library.set_log_queue(made->handle_, nullptr);
  (void)library.poll_set_consumer(made->handle_);
  rd_kafka_topic_partition_list_t* const topics =
      library.topic_partition_list_new(static_cast<int>(made->what_.topics.size()));
  for (const std::string& topic : made->what_.topics) {
    (void)library.topic_partition_list_add(topics, topic.c_str(), RD_KAFKA_PARTITION_UA);
  }
  const rd_kafka_resp_err_t subscribed = library.subscribe(made->handle_, topics);
  library.topic_partition_list_destroy(topics);
  if (subscribed == RD_KAFKA_RESP_ERR__INVALID_ARG) {
    std::string names;
    for (const std::string& topic : made->what_.topics) names += " \"" + topic + "\"";
    return fail(errc::invalid,
                "cannot subscribe to the Kafka topics" + names +
                    ". Check that no topic is listed twice, and that each pattern is a POSIX "
                    "extended regular expression. That syntax has no lookahead, such as (?!...)");
  }
  if (subscribed != RD_KAFKA_RESP_ERR_NO_ERROR) {
    return fail(errc::invalid, std::string("cannot subscribe: ") + library.err2str(subscribed));
  }
  return made;
}

kafka_consumer::~kafka_consumer() {
  if (handle_ != nullptr) leave();
}

void kafka_consumer::leave() {
  rd_kafka_queue_t* const events = library_.queue_new(handle_);
  rd_kafka_error_t* const refused = library_.consumer_close_queue(handle_, events);
  for (duration left = leave_max; !refused && left > duration::zero();) {
    if (library_.consumer_closed(handle_) != 0) break;
    constexpr duration turn = std::chrono::milliseconds(50);
    (void)library_.queue_poll_callback(events, whole_ms(turn));
    left -= turn;
  }
  if (refused != nullptr) library_.error_destroy(refused);
  library_.queue_destroy(events);
  destroy_consumer(library_, handle_);
}

// The following callbacks run inside calls to librdkafka.

void kafka_consumer::rebalance(rd_kafka_t* of, rd_kafka_resp_err_t what,
                               rd_kafka_topic_partition_list_t* partitions, void* self) {
  auto& here = *static_cast<kafka_consumer*>(self);
  const kafka_library& library = here.library_;
  const bool some = std::string_view(library.rebalance_protocol(of)) == "COOPERATIVE";
  if (what == RD_KAFKA_RESP_ERR__ASSIGN_PARTITIONS) return here.assign(*partitions, some);
  here.lose_partitions(*partitions);
  if (!here.joining_since_) here.joining_since_ = here.clock_.boot();
  if (some) return here.complain_of(library.incremental_unassign(of, partitions));
  (void)library.assign(of, nullptr);
}

void kafka_consumer::complain_of(rd_kafka_error_t* failed) {
  if (failed == nullptr) return;
  lost_ = library_.error_string(failed);
  library_.error_destroy(failed);
}

void kafka_consumer::assign(rd_kafka_topic_partition_list_t& offered, bool some) {
  const std::string cluster = cluster_id();
  const result<> found = find_places(cluster, offered);
  if (!found) lost_ = found.error().what;  // The next consumer will retry.
  const kafka_list none(library_.topic_partition_list_new(0),
                        library_.topic_partition_list_destroy);
  rd_kafka_topic_partition_list_t& partitions = found ? offered : *none;
  if (some) {
    complain_of(library_.incremental_assign(handle_, &partitions));
  } else {
    (void)library_.assign(handle_, &partitions);
  }
  take_partitions(cluster, partitions);
  if (lost_.empty()) note_joined();
  if (paused_) (void)library_.pause_partitions(handle_, &partitions);
}

// The ID is already cached, because partitions are assigned only after contacting the cluster.
std::string kafka_consumer::cluster_id() {
  char* const id = library_.clusterid(handle_, question_ms);
  if (id == nullptr) return "";
  std::string out = id;
  library_.mem_free(handle_, id);
  return out;
}

kafka_partition kafka_consumer::partition_of(const std::string& cluster,
                                             const rd_kafka_topic_partition_t& p) const {
  return {cluster, p.topic, p.partition, chosen_value(what_.settings, "group.id")};
}

// Sets the start offsets of the partitions for which librdkafka would choose the wrong offset.
result<> kafka_consumer::find_places(const std::string& cluster,
                                     rd_kafka_topic_partition_list_t& partitions) {
  begins_.clear();
  if (partitions.cnt == 0 || start_ == kafka_start::nowhere) return {};
  const kafka_list committed(library_.topic_partition_list_copy(&partitions),
                             library_.topic_partition_list_destroy);
  const auto answer = library_.committed(handle_, committed.get(), place_ms);
  if (answer != RD_KAFKA_RESP_ERR_NO_ERROR) {
    return fail(errc::unavailable, std::string("cannot fetch the consumer group's offsets: ") +
                                       library_.err2str(answer));
  }
  for (int i = 0; i < committed->cnt; ++i) {
    const rd_kafka_topic_partition_t& known = committed->elems[i];
    rd_kafka_topic_partition_t& p = partitions.elems[i];
    std::int64_t begin = known.offset;
    if (begin < 0 && start_ == kafka_start::latest) {
      TRY_LET(begin, begin_anew(partition_of(cluster, known)));
      p.offset = begin;
    }
    begins_[place{known.topic, known.partition}] = begin;
  }
  return {};
}

// Returns the start offset for a partition that has no committed offset.
result<std::int64_t> kafka_consumer::begin_anew(const kafka_partition& is) {
  if (const auto before = places_.find(is)) return static_cast<std::int64_t>(*before);
  if (!places_.is_new(is, what_.topics)) return RD_KAFKA_OFFSET_BEGINNING;
  std::int64_t low = 0;
  std::int64_t end = 0;
  const auto answer =
      library_.query_watermark_offsets(handle_, is.topic.c_str(), is.number, &low, &end, place_ms);
  if (answer == RD_KAFKA_RESP_ERR_NO_ERROR) return end;
  return fail(errc::unavailable, "cannot fetch the end offset of " + is.topic + "/" +
                                     std::to_string(is.number) + ": " + library_.err2str(answer));
}

void kafka_consumer::note_place(const std::string& name, const std::string& state) {
  if (!places_.note(name, state)) return;
  kafka_event news{kafka_event::kind::place};
  news.key = name;
  news.text = state;
  news_.push_back(std::move(news));
}

void kafka_consumer::take_partitions(const std::string& cluster,
                                     const rd_kafka_topic_partition_list_t& partitions) {
  for (int i = 0; i < partitions.cnt; ++i) {
    const rd_kafka_topic_partition_t& p = partitions.elems[i];
    const auto is = std::make_shared<const kafka_partition>(partition_of(cluster, p));
    const place at{p.topic, p.partition};
    assigned& taken = partitions_.insert_or_assign(at, assigned{is}).first->second;
    if (const auto begin = begins_.find(at); begin != begins_.end()) {
      taken.next = std::max<std::int64_t>(begin->second, -1);
    }
    // A partition that is read from its beginning gets a new landmark from its first message.
    const bool resumes = taken.next > 0 || start_ == kafka_start::nowhere;
    checker_.add(at, taken.next, resumes ? places_.find_landmark(*is) : std::nullopt);
    news_.push_back({kafka_event::kind::assigned, is});
    // Commit immediately, or an idle partition would have no offset after a restart.
    if (p.offset >= 0) {
      note_place(kafka_start_offsets::name_of(*is), std::to_string(p.offset));
      store(is, static_cast<std::uint64_t>(p.offset));
    }
  }
  if (!lost_.empty()) return;
  // Mark the topics as begun last. If the agent crashes before this point, the next run treats the
  // topics as new and starts at their end instead of their beginning.
  const kafka_partition any = {cluster, "", 0, chosen_value(what_.settings, "group.id")};
  for (const std::string& topic : what_.topics) {
    note_place(kafka_start_offsets::name_of(any, topic), "begun");
  }
}

void kafka_consumer::lose_partitions(const rd_kafka_topic_partition_list_t& partitions) {
  for (int i = 0; i < partitions.cnt; ++i) {
    const rd_kafka_topic_partition_t& p = partitions.elems[i];
    const auto found = partitions_.find(place{p.topic, p.partition});
    if (found == partitions_.end()) continue;
    news_.push_back({kafka_event::kind::revoked, found->second.is});
    if (found->second.behind > 0) news_.push_back({kafka_event::kind::behind, found->second.is});
    checker_.remove(found->first);
    partitions_.erase(found);
  }
}

void kafka_consumer::check_partitions() {
  using kind = kafka_checker::finding::kind;
  for (const kafka_checker::finding& f : checker_.step(clock_.boot())) {
    assigned& p = partitions_.at(f.of);
    if (f.is == kind::unreadable) {
      fetch_errors_.try_emplace(f.of, "cannot read partition " + std::to_string(f.of.second) +
                                          " of the topic " + f.of.first + ": " + f.why);
      report_trouble();
      continue;
    }
    note_fetched(f.of);
    note_landmark(f.of, p);
    if (f.is == kind::recreated) rewind(f.of, p);
  }
}

void kafka_consumer::note_landmark(const place& at, const assigned& p) {
  const std::optional<kafka_landmark> landmark = checker_.landmark(at);
  if (landmark)
    note_place(kafka_start_offsets::landmark_name_of(*p.is),
               kafka_start_offsets::state_of(*landmark));
}

// Reads a recreated partition from its beginning. If the seek fails, the next check repeats it.
void kafka_consumer::rewind(const place& at, assigned& p) {
  const kafka_list start = list_of(library_, at.first, at.second, RD_KAFKA_OFFSET_BEGINNING);
  rd_kafka_error_t* const failed = library_.seek_partitions(handle_, start.get(), place_ms);
  if (failed != nullptr) library_.error_destroy(failed);
  news_.push_back({kafka_event::kind::recreated, p.is});
  restart_at(at, p, 0);
}

// Moves the saved and committed offsets back. The partition is announced as a new assignment, so
// that the higher offsets that still await acknowledgement are never committed.
void kafka_consumer::restart_at(const place& at, assigned& p, std::int64_t offset) {
  news_.push_back({kafka_event::kind::revoked, p.is});
  p.is = std::make_shared<const kafka_partition>(*p.is);
  p.next = offset;
  p.may_lack = false;
  news_.push_back({kafka_event::kind::assigned, p.is});
  note_place(kafka_start_offsets::name_of(*p.is), std::to_string(offset));
  store(p.is, static_cast<std::uint64_t>(offset));
  // Automatic commits never move an offset back.
  (void)library_.commit(handle_, list_of(library_, at.first, at.second, offset).get(), 1);
}

void kafka_consumer::on_error(rd_kafka_t*, int code, const char* why, void* self) {
  auto& here = *static_cast<kafka_consumer*>(self);
  here.failure_.note(code, why);
  // If only one broker has failed, the others may be enough.
  if (code != RD_KAFKA_RESP_ERR__ALL_BROKERS_DOWN && !here.failure_.lasting()) return;
  here.connection_error_ = here.failure_.text();
  // The next consumer rereads the password and the certificates.
  const bool shut_out = code == RD_KAFKA_RESP_ERR__AUTHENTICATION || here.failure_.all_down();
  if (shut_out && here.failure_.lasting()) here.lost_ = here.failure_.text();
  for (const auto& [at, p] : here.partitions_) here.checker_.hurry(at, false);
  here.report_trouble();
}

void kafka_consumer::on_log(const rd_kafka_t* of, int level, const char* where, const char* text) {
  if (of == nullptr) return;
  static const result<const kafka_library*> library = load_kafka_library();
  auto* const here = static_cast<kafka_consumer*>((*library)->opaque(of));
  if (here == nullptr) return;
  const bool warns = level <= warning_level;
  here->news_.push_back({warns ? kafka_event::kind::warning : kafka_event::kind::remark, nullptr, 0,
                         0, without_timing(std::string(where) + ": " + text)});
  // An OFFSET warning means that an offset was out of range.
  if (!warns || std::string_view(where) != "OFFSET") return;
  for (auto& [at, p] : here->partitions_) p.may_lack = true;
}

std::optional<kafka_event> kafka_consumer::next(duration limit) {
  if (news_.empty()) {
    rd_kafka_message_t* const got = library_.consumer_poll(handle_, whole_ms(limit));
    if (got != nullptr) {
      read(*got);
      library_.message_destroy(got);
    }
  }
  if (news_.empty()) return std::nullopt;
  std::optional<kafka_event> first(std::move(news_.front()));
  news_.pop_front();
  return first;
}

void kafka_consumer::read(const rd_kafka_message_t& message) {
  const std::string topic = message.rkt != nullptr ? library_.topic_name(message.rkt) : "";
  const place at{topic, message.partition};
  const bool at_end = message.err == RD_KAFKA_RESP_ERR__PARTITION_EOF;
  if (message.err != RD_KAFKA_RESP_ERR_NO_ERROR && !at_end) return read_error(message, at);
  const auto from = partitions_.find(at);
  if (from == partitions_.end()) return;  // The partition's new owner will read the message.
  assigned& p = from->second;
  note_fetched(at);
  // librdkafka goes back to the beginning if a recreated topic is shorter than the old one.
  if (message.offset < p.next) restart_at(at, p, message.offset);
  look_for_deleted(at, p, message.offset);
  p.next = at_end ? message.offset : message.offset + 1;
  if (at_end) return;
  const std::int64_t ms = library_.message_timestamp(&message, nullptr);
  if (checker_.saw(at, landmark_of(library_, message), ms)) note_landmark(at, p);
  kafka_event news;
  news.of = p.is;
  convert(message, news);
  news_.push_back(std::move(news));
}

void kafka_consumer::read_error(const rd_kafka_message_t& message, const place& at) {
  // A pattern that matches no topic is not an error, because a topic may be created later.
  if (message.err == RD_KAFKA_RESP_ERR_UNKNOWN_TOPIC_OR_PART && at.first.starts_with('^')) return;
  const char* const said = library_.message_errstr(&message);
  std::string why = said != nullptr ? said : library_.err2str(message.err);
  if (message.err == RD_KAFKA_RESP_ERR_GROUP_AUTHORIZATION_FAILED) {
    why = "the Kafka user needs the Read permission for the consumer group " +
          chosen_value(what_.settings, "group.id") + " (Group authorization failed)";
  } else if (message.err == RD_KAFKA_RESP_ERR_TOPIC_AUTHORIZATION_FAILED && !at.first.empty()) {
    why = "the Kafka user needs the Read permission for the topic " + at.first +
          " (Topic authorization failed)";
  }
  // Positive codes come from a broker, so an earlier connection error is no longer the cause.
  if (message.err > 0) connection_error_.clear();
  if (at.first.empty()) {
    group_error_ = why;
    // Only a join clears this error, and librdkafka does not rejoin after most errors.
    if (!joining_since_ && message.err != RD_KAFKA_RESP_ERR__MAX_POLL_EXCEEDED) lost_ = why;
  } else {
    fetch_errors_.insert_or_assign(at, why);
    checker_.hurry(at, true);
  }
  report_trouble();
}

void kafka_consumer::convert(const rd_kafka_message_t& message, kafka_event& to) const {
  to.number = static_cast<std::uint64_t>(message.offset);
  rd_kafka_timestamp_type_t kind{};
  const std::int64_t ms = library_.message_timestamp(&message, &kind);
  if (ms > 0 && kind != RD_KAFKA_TIMESTAMP_NOT_AVAILABLE) to.ms = static_cast<std::uint64_t>(ms);
  if (message.payload == nullptr) {
    to.is = kafka_event::kind::tombstone;
    return;
  }
  const std::string_view value(static_cast<const char*>(message.payload), message.len);
  std::vector<kafka_field> fields;
  if (what_.headers || !what_.restore.empty()) fields = headers_of(message);
  if (auto original = restore_original(fields, what_.restore)) {
    to.original = std::make_shared<const kafka_original>(std::move(*original));
    to.text = value;
    return;
  }
  if (!what_.headers) fields.clear();
  if (message.key != nullptr) {
    const std::string_view key(static_cast<const char*>(message.key), message.key_len);
    if (what_.key == kafka_key::field) fields.emplace(fields.begin(), "key", key);
    if (what_.key == kafka_key::label) to.key = key;
  }
  to.text = kafka_text(value, fields);
}

// Detects messages that were deleted unread. This compares with the partition's low watermark,
// because gaps in offsets are normal with transactions and compaction.
void kafka_consumer::look_for_deleted(const place& at, assigned& p, std::int64_t offset) {
  if (!std::exchange(p.may_lack, false) || p.next < 0 || offset <= p.next) return;
  std::int64_t low = 0;
  std::int64_t end = 0;
  const auto answer = library_.query_watermark_offsets(handle_, at.first.c_str(), at.second, &low,
                                                       &end, question_ms);
  if (answer != RD_KAFKA_RESP_ERR_NO_ERROR || low <= p.next) return;
  const std::int64_t kept = std::min(low, offset);
  news_.push_back({kafka_event::kind::deleted, p.is, static_cast<std::uint64_t>(kept - p.next), 0,
                   std::to_string(p.next) + " to " + std::to_string(kept - 1)});
}

std::vector<kafka_field> kafka_consumer::headers_of(const rd_kafka_message_t& message) const {
  std::vector<kafka_field> out;
  rd_kafka_headers_t* headers = nullptr;
  if (library_.message_headers(&message, &headers) != 0) return out;
  const char* name = nullptr;
  const void* value = nullptr;
  std::size_t size = 0;
  for (std::size_t i = 0; library_.header_get_all(headers, i, &name, &value, &size) == 0; ++i) {
    out.emplace_back(name, std::string_view(static_cast<const char*>(value), value ? size : 0));
  }
  return out;
}

result<> kafka_consumer::sound() const {
  std::array<char, kafka_why_bytes_max> why{};
  const auto fatal = library_.fatal_error(handle_, why.data(), why.size());
  if (fatal != RD_KAFKA_RESP_ERR_NO_ERROR) return fail(errc::unavailable, why.data());
  if (!lost_.empty()) return fail(errc::unavailable, lost_);
  return {};
}

void kafka_consumer::store(const kafka_partition_ptr& of, std::uint64_t offset) {
  const auto found = partitions_.find(place{of->topic, of->number});
  if (found == partitions_.end() || found->second.is != of) return;
  const kafka_list one =
      list_of(library_, of->topic, of->number, static_cast<std::int64_t>(offset));
  (void)library_.offsets_store(handle_, one.get());  // Fails if the partition was revoked.
  (void)places_.note(kafka_start_offsets::name_of(*of), std::to_string(offset));
}

void kafka_consumer::pause() {
  if (!std::exchange(paused_, true)) set_paused(true);
}
void kafka_consumer::resume() {
  if (std::exchange(paused_, false)) set_paused(false);
}

void kafka_consumer::set_paused(bool paused) {
  rd_kafka_topic_partition_list_t* const all =
      library_.topic_partition_list_new(static_cast<int>(partitions_.size()));
  for (const auto& [at, p] : partitions_) {
    (void)library_.topic_partition_list_add(all, at.first.c_str(), at.second);
  }
  const auto change = paused ? library_.pause_partitions : library_.resume_partitions;
  (void)change(handle_, all);
  library_.topic_partition_list_destroy(all);
}

void kafka_consumer::report_trouble() {
  std::string why = connection_error_;
  if (why.empty()) why = group_error_;
  // A consumer cannot join if its topics are denied, so the group's error may be outdated.
  if (connection_error_.empty() && !fetch_errors_.empty()) {
    why.append(why.empty() ? "" : "; ").append(fetch_errors_.begin()->second);
  }
  if (why.empty()) why = join_overdue_;
  if (why == trouble_) return;
  trouble_ = std::move(why);
  const auto kind = trouble_.empty() ? kafka_event::kind::well : kafka_event::kind::trouble;
  news_.push_back({kind, nullptr, 0, 0, trouble_});
}

void kafka_consumer::note_joined() {
  joining_since_.reset();
  failure_.clear();
  connection_error_.clear();
  group_error_.clear();
  join_overdue_.clear();
  report_trouble();
}

void kafka_consumer::note_fetched(const place& at) {
  if (trouble_.empty()) return;
  if (!connection_error_.empty()) failure_.clear();
  connection_error_.clear();
  fetch_errors_.erase(at);
  fetch_errors_.erase(place{at.first, RD_KAFKA_PARTITION_UA});
  report_trouble();
}

bool kafka_consumer::is_available(const std::string& topic) {
  rd_kafka_topic_t* const one = library_.topic_new(handle_, topic.c_str(), nullptr);
  if (one == nullptr) return false;
  const kafka_metadata got = metadata_of(library_, handle_, one);
  library_.topic_destroy(one);
  return got && got->topic_cnt == 1 && got->topics[0].err == RD_KAFKA_RESP_ERR_NO_ERROR;
}

// Returns true if only patterns are configured, and a broker confirms that none matches a topic.
bool kafka_consumer::patterns_match_nothing() {
  const auto is_name = [](const std::string& asked) { return !asked.starts_with('^'); };
  if (std::ranges::any_of(what_.topics, is_name)) return false;
  const kafka_metadata got = metadata_of(library_, handle_, nullptr);
  if (!got) return false;
  for (const auto& topic : std::span(got->topics, static_cast<std::size_t>(got->topic_cnt))) {
    const auto matches = [&](const std::string& asked) { return is_topic(asked, topic.topic); };
    if (std::ranges::any_of(what_.topics, matches)) return false;
  }
  return true;
}

// With group.protocol=consumer, a member that gets no partitions receives no assignment at all.
bool kafka_consumer::has_member_epoch() const {
  const bool new_protocol = chosen_value(what_.settings, "group.protocol") == "consumer";
  if (!new_protocol || library_.generation_id == nullptr) return false;
  rd_kafka_consumer_group_metadata_t* const group = library_.consumer_group_metadata(handle_);
  if (group == nullptr) return false;
  const bool joined = library_.generation_id(group) > 0;
  library_.consumer_group_metadata_destroy(group);
  return joined;
}

void kafka_consumer::check_membership() {
  if (has_member_epoch()) return note_joined();
  if (patterns_match_nothing()) {  // librdkafka does not join until there is a topic.
    if (!group_error_.empty()) lost_ = group_error_;  // The next consumer tests the group again.
    joining_since_ = clock_.boot();
    failure_.clear();
    connection_error_.clear();
    join_overdue_.clear();
    fetch_errors_.clear();
    return;
  }
  if (clock_.boot() - *joining_since_ < join_max) return;
  join_overdue_ = "cannot join the consumer group " + chosen_value(what_.settings, "group.id") +
                  " within 30 seconds";
  join_overdue_ += failure_.text().empty()
                       ? ". Kafka may be waiting for a consumer that has crashed. If the problem "
                         "lasts, check that the address is a broker's, not a controller's, and "
                         "that the broker's advertised.listeners can be reached"
                       : ": " + failure_.text();
}

// Clears the errors that no fetch can clear, because the consumer has no such partition.
void kafka_consumer::check_unassigned_topics() {
  std::erase_if(fetch_errors_, [this](const auto& entry) {
    const place& at = entry.first;
    if (at.second >= 0) return !partitions_.contains(at);
    const auto ours = partitions_.lower_bound(at);
    if (ours != partitions_.end() && ours->first.first == at.first) return false;
    const bool named = std::ranges::find(what_.topics, at.first) != what_.topics.end();
    return !named || is_available(at.first);
  });
  if (!partitions_.empty() || connection_error_.empty()) return;
  // If the group's coordinator stays unreachable, the session expires and the consumer must rejoin.
  if (!metadata_of(library_, handle_, nullptr)) return;
  failure_.clear();
  connection_error_.clear();
}

void kafka_consumer::look_around() {
  if (joining_since_) {
    check_membership();
  } else {
    check_unassigned_topics();
  }
  report_trouble();
  update_lag();
}

void kafka_consumer::update_lag() {
  if (partitions_.empty()) return;
  // Paused partitions are not fetched, so their end offsets are stale. Refresh one per call.
  if (paused_ && trouble_.empty()) {
    auto next = partitions_.upper_bound(asked_);
    if (next == partitions_.end()) next = partitions_.begin();
    asked_ = next->first;
    std::int64_t low = 0;
    (void)library_.query_watermark_offsets(handle_, asked_.first.c_str(), asked_.second, &low,
                                           &next->second.end, question_ms);
  }
  for (auto& [at, p] : partitions_) {
    std::int64_t low = 0;
    std::int64_t end = 0;
    const auto known =
        library_.get_watermark_offsets(handle_, at.first.c_str(), at.second, &low, &end);
    if (known == RD_KAFKA_RESP_ERR_NO_ERROR) p.end = paused_ ? std::max(p.end, end) : end;
    if (p.next < 0 || p.end < 0) continue;
    const auto behind = static_cast<std::uint64_t>(std::max<std::int64_t>(p.end - p.next, 0));
    if (std::exchange(p.behind, behind) == behind) continue;
    news_.push_back({kafka_event::kind::behind, p.is, behind});
  }
}

}  // namespace oklog::input
