#include "features/standing/node/journal_files.h"

#include <algorithm>
#include <iterator>
#include <optional>
#include <utility>

#include "features/standing/journal_api.h"
#include "oklog/base/bytes.h"
#include "oklog/base/hash.h"
#include "oklog/base/invariant.h"
#include "oklog/base/text.h"
#include "oklog/env/task_group.h"

namespace oklog::node {
namespace {

constexpr std::string_view file_head = "oklnote1";  // The last character is the format version.

std::optional<std::uint64_t> journal_file_number(std::string_view name, std::string_view of) {
  if (!name.starts_with(of) || name.substr(of.size(), 1) != ".") return std::nullopt;
  name.remove_prefix(of.size() + 1);
  const auto number = parse_number<std::uint64_t>(name);
  return number == 0U ? std::nullopt : number;
}

}  // namespace

journal_files::journal_files(env::filesystem& fs, std::string directory, std::string name)
    : fs_(fs), directory_(std::move(directory)), name_(std::move(name)) {}

std::string journal_files::path(std::uint64_t number) const {
  return directory_ + "/" + name_ + "." + std::to_string(number);
}

result<> journal_files::open() {
  files_.clear();
  appendable_ = false;
  known_ = {};
  held_ = {};
  bytes_ = 0;
  damaged_ = 0;
  TRY(fs_.make_dirs(directory_));
  TRY_LET(const std::vector<env::dir_entry> entries, fs_.list(directory_));
  for (const env::dir_entry& e : entries) {
    const auto number = journal_file_number(e.name, name_);
    if (number && e.kind == env::file_kind::regular) files_.push_back({*number, e.bytes});
  }
  std::sort(files_.begin(), files_.end(),
            [](const old_file& a, const old_file& b) { return a.number < b.number; });
  for (const old_file& f : files_) {
    appendable_ = false;
    TRY(open_file(f));
  }
  if (!files_.empty()) {
    TRY(fs_.sync_dir(directory_));
  }
  open_ = true;
  return {};
}

result<std::string> journal_files::read_file(const old_file& f) {
  TRY_LET(std::string bytes, env::read_file(fs_, path(f.number), 2 * api::journal_bytes_max));
  // If a crash interrupted the file's first write, the file contains no confirmed entries.
  if (bytes.size() < file_head.size()) return std::string();
  const std::string_view head = std::string_view(bytes).substr(0, file_head.size());
  if (head == file_head) return bytes.substr(file_head.size());
  if (head.substr(0, file_head.size() - 1) == file_head.substr(0, file_head.size() - 1) &&
      head.back() > file_head.back())
    return fail(errc::invalid, path(f.number) + " was written by a newer version of oklog");
  return std::string();
}

result<> journal_files::note(const checkpoint_entry& piece) {
  known_.add(piece.id);
  if (piece.holds.empty()) return {};
  TRY_LET(const checkpoint_id_set others, checkpoint_id_set::decode(piece.holds));
  known_.merge(others);
  held_.merge(others);
  return {};
}

result<> journal_files::open_file(const old_file& f) {
  TRY_LET(const std::string bytes, read_file(f));
  checkpoint_reader from(bytes);
  while (const auto piece = from.next()) {
    if (!note(*piece)) ++damaged_;
  }
  damaged_ += from.damaged();
  bytes_ += f.bytes;
  // Sync the file, because this store now reports having its entries and will not get them again.
  TRY_LET(auto file, fs_.open_append(path(f.number)));
  TRY(file->sync());
  REACHED_IF(from.torn() > 0, "a journal ended with an interrupted write");
  // Append only to an intact file, because new data could not be distinguished from a torn write.
  const bool sound = from.damaged() == 0 && from.torn() == 0 && !bytes.empty();
  appendable_ = sound;
  return {};
}

result<std::vector<checkpoint_entry>> journal_files::read() {
  std::vector<checkpoint_entry> out;
  for (const old_file& f : files_) {
    TRY_LET(const std::string bytes, read_file(f));
    checkpoint_reader from(bytes);
    while (const auto piece = from.next()) {
      if (!held_.has(piece->id)) out.push_back(std::move(*piece));
    }
  }
  return out;
}

result<> journal_files::append(std::vector<checkpoint_entry> pieces) {
  std::erase_if(pieces, [this](const checkpoint_entry& p) { return known_.has(p.id); });
  if (pieces.empty()) return {};
  std::string all;
  for (const checkpoint_entry& p : pieces) {
    if (!p.holds.empty()) return replace_all(pieces);
    put_piece(all, p);
  }
  if (bytes_ + all.size() > api::journal_bytes_max) return too_many();
  if (!appendable_) {
    TRY(begin_file());
  }
  TRY(write(all));
  for (const checkpoint_entry& p : pieces) {
    TRY(note(p));
  }
  return {};
}

error journal_files::too_many() const {
  return fail(
      errc::no_space,
      directory_ + ": the saved state of an alert or managed output has reached its size limit");
}

result<> journal_files::begin_file() {
  const std::uint64_t number = files_.empty() ? 1 : files_.back().number + 1;
  TRY_LET(auto file, fs_.create(path(number)));
  appendable_ = false;
  files_.push_back({number, file_head.size()});
  TRY(file->append(file_head));
  TRY(fs_.sync_dir(directory_));
  bytes_ += file_head.size();
  appendable_ = true;
  return {};
}

// Writes and syncs the bytes. After a failure the file's contents are unknown, so it is not reused.
result<> journal_files::write(const std::string& bytes) {
  INVARIANT(appendable_, "C5: a journal file is not written after a failure");
  appendable_ = false;
  TRY_LET(const auto file, fs_.open_append(path(files_.back().number)));
  TRY(file->append(bytes));
  TRY(file->sync());
  appendable_ = true;
  files_.back().bytes += bytes.size();
  bytes_ += bytes.size();
  return {};
}

result<> journal_files::replace_all(const std::vector<checkpoint_entry>& pieces) {
  checkpoint_id_set held;
  for (const checkpoint_entry& p : pieces) {
    if (p.holds.empty()) continue;
    TRY_LET(const checkpoint_id_set others, checkpoint_id_set::decode(p.holds));
    held.merge(others);
  }
  TRY_LET(const std::vector<checkpoint_entry> before, read());
  std::string all;
  for (const auto* some : {&before, &pieces}) {
    for (const checkpoint_entry& p : *some) {
      if (!held.has(p.id)) put_piece(all, p);
    }
  }
  if (all.size() > api::journal_bytes_max) return too_many();
  const std::size_t old = files_.size();
  TRY(begin_file());
  TRY(write(all));
  for (const checkpoint_entry& p : pieces) {
    TRY(note(p));
  }
  remove_files(old);
  return {};
}

result<> journal_files::rewrite(const checkpoint_filter& filter) {
  std::string all;
  checkpoint_id_set written;  // An interrupted rewrite may have left an entry in two files.
  bool needed = false;
  for (const old_file& f : files_) {
    TRY_LET(const std::string bytes, read_file(f));
    checkpoint_reader from(bytes);
    while (const auto piece = from.next()) {
      needed = filter(piece->bytes) || needed;
      if (!held_.has(piece->id) && written.add(piece->id)) put_piece(all, *piece);
    }
    const bool unreadable = bytes.empty() && f.bytes > file_head.size();
    needed = needed || unreadable || from.damaged() > 0 || from.torn() > 0;
  }
  if (!needed) return {};
  const std::size_t old = files_.size();
  TRY(begin_file());
  TRY(write(all));
  remove_files(old);
  if (const std::optional<error> left = take_left()) return *left;
  return {};
}

result<> journal_files::remove() {
  TRY(open());
  open_ = false;
  appendable_ = false;
  for (const old_file& f : files_) {
    TRY(fs_.remove(path(f.number)));
  }
  return fs_.sync_dir(directory_);
}

// A file that cannot be removed is harmless, because it is simply read along with the others.
void journal_files::remove_files(std::size_t count) {
  INVARIANT(count < files_.size(),
            "C2: journal files are removed only after their replacement exists");
  result<> removed;
  for (; removed && count > 0; --count) {
    removed = fs_.remove(path(files_.front().number));
    if (!removed) break;
    bytes_ -= std::min(bytes_, files_.front().bytes);
    files_.erase(files_.begin());
  }
  if (removed) removed = fs_.sync_dir(directory_);
  if (!removed) left_ = removed.error();
}

void put_piece(std::string& to, const checkpoint_entry& piece) {
  std::string body;
  body.reserve(piece.holds.size() + piece.bytes.size() + 32);
  put_int(body, piece.id.hi);
  put_int(body, piece.id.lo);
  put_varint(body, piece.holds.size());
  body += piece.holds;
  body += piece.bytes;
  put_int(to, static_cast<std::uint32_t>(body.size()));
  put_int(to, xxh3_64(body));
  to += body;
}

std::unique_ptr<checkpoint_entry> checkpoint_reader::next() {
  while (!rest_.empty()) {
    bytes_reader from(rest_);
    const auto size = from.take_int<std::uint32_t>();
    const auto hash = from.take_int<std::uint64_t>();
    const std::string_view body = from.take(size);
    if (!from.ok()) break;
    const std::size_t whole = rest_.size() - from.left();
    rest_.remove_prefix(whole);
    bytes_reader in(body);
    auto piece = std::make_unique<checkpoint_entry>();
    piece->id.hi = in.take_int<std::uint64_t>();
    piece->id.lo = in.take_int<std::uint64_t>();
    piece->holds = take_text(in);
    piece->bytes = in.take(in.left());
    if (!in.ok() || xxh3_64(body) != hash) {
      torn_ += whole;
      ++bad_;
      continue;
    }
    torn_ = 0;
    damaged_ += std::exchange(bad_, 0);
    return piece;
  }
  torn_ += rest_.size();
  rest_ = {};
  return nullptr;
}

std::vector<checkpoint_entry> read_pieces(std::string_view bytes) {
  std::vector<checkpoint_entry> out;
  checkpoint_reader from(bytes);
  while (const auto piece = from.next()) out.push_back(std::move(*piece));
  return out;
}

namespace {

result<> open_journal(journal_files& j) {
  return j.is_open() ? result<>{} : j.open();
}

error journal_wait_cancelled() {
  return fail(errc::cancelled, "cancelled while waiting for the saved state");
}

}  // namespace

journal_disk::journal_disk(env::environment env, std::string directory, std::string name)
    : env_(env), journal_(env.fs, std::move(directory), std::move(name)), free_(env.loop) {}

env::awaitable<bool> journal_disk::take() {
  while (busy_) {
    co_await free_.wait();
    const bool cancelled = co_await env::is_cancelled();
    if (cancelled) co_return false;
  }
  busy_ = true;
  co_return true;
}

// Logs failures here, because the caller may be another store, which does not receive the details.
void journal_disk::give_back(const result<>& outcome) {
  INVARIANT(busy_, "only the task that uses a journal releases it");
  std::optional<error> failed = journal_.take_left();
  if (!outcome) failed = outcome.error();
  if (failed) {
    env_.log.warn("cannot read or write the state of an alert or managed output",
                  {{"err", failed->what}});
  }
  const std::uint64_t lost = journal_.damaged() - std::min(damaged_, journal_.damaged());
  if (lost > 0) {
    env_.log.error(
        "the saved state of an alert or managed output is damaged, so some lines may be sent again",
        {{"pieces", lost}});
  }
  damaged_ = journal_.damaged();
  busy_ = false;
  free_.notify();
}

env::awaitable<result<>> journal_disk::add(std::vector<checkpoint_entry> pieces, bool from_peer) {
  if (pieces.empty()) co_return result<>{};
  const auto mine = std::make_shared<waiting>();
  mine->from_peer = from_peer;
  mine->pieces = std::move(pieces);
  queue_.push_back(mine);
  while (!mine->outcome) {
    const bool taken = co_await take();
    if (!taken) co_return journal_wait_cancelled();
    result<> outcome;
    if (!mine->outcome) outcome = co_await write_waiting();
    give_back(outcome);
  }
  co_return *mine->outcome;
}

env::awaitable<result<>> journal_disk::write_waiting() {
  INVARIANT(busy_, "only one task writes a journal at a time");
  const std::deque<std::shared_ptr<waiting>> all = std::exchange(queue_, {});
  std::vector<checkpoint_entry> pieces;
  for (const auto& w : all)
    std::move(w->pieces.begin(), w->pieces.end(), std::back_inserter(pieces));
  const checkpoint_filter filter = make_filter_();
  const auto write = [&]() -> result<> {
    TRY(open_journal(journal_));
    for (checkpoint_entry& p : pieces) {
      if (filter) (void)filter(p.bytes);
    }
    return journal_.append(std::move(pieces));
  };
  const result<> outcome = co_await env::offload(env_.loop, write);
  for (const auto& w : all) {
    w->outcome = outcome;
    if (outcome) ++(w->from_peer ? peer_writes_ : own_writes_);
  }
  co_return outcome;
}

env::awaitable<result<std::vector<checkpoint_entry>>> journal_disk::read() {
  const bool taken = co_await take();
  if (!taken) co_return journal_wait_cancelled();
  const auto read_all = [this]() -> result<std::vector<checkpoint_entry>> {
    TRY(open_journal(journal_));
    return journal_.read();
  };
  auto pieces = co_await env::offload(env_.loop, read_all);
  give_back(pieces ? result<>{} : result<>{pieces.error()});
  co_return pieces;
}

env::awaitable<result<>> journal_disk::remove() {
  const bool taken = co_await take();
  if (!taken) co_return journal_wait_cancelled();
  const auto all = [this] { return journal_.remove(); };
  auto removed = co_await env::offload(env_.loop, all);
  give_back(removed);
  co_return removed;
}

env::awaitable<result<>> journal_disk::rewrite() {
  const bool taken = co_await take();
  if (!taken) co_return journal_wait_cancelled();
  const checkpoint_filter filter = make_filter_();
  const auto all = [&]() -> result<> {
    TRY(open_journal(journal_));
    return filter ? journal_.rewrite(filter) : result<>{};
  };
  auto rewritten = co_await env::offload(env_.loop, all);
  give_back(rewritten);
  co_return rewritten;
}

env::awaitable<result<std::string>> journal_disk::known() {
  const bool taken = co_await take();
  if (!taken) co_return journal_wait_cancelled();
  const auto encode = [this]() -> result<std::string> {
    TRY(open_journal(journal_));
    return journal_.known().encode();
  };
  auto encoded = co_await env::offload(env_.loop, encode);
  give_back(encoded ? result<>{} : result<>{encoded.error()});
  co_return encoded;
}

namespace {

class local_journal final : public state_journal {
 public:
  local_journal(env::environment env, const std::string& directory)
      : disk_(env, directory), writer_(env.random.next() & ulid::stream_max) {}

  env::awaitable<result<std::vector<std::string>>> read() override {
    CO_TRY_LET(std::vector<checkpoint_entry> pieces, co_await disk_.read());
    std::vector<std::string> out;
    for (checkpoint_entry& p : pieces) {
      if (p.holds.empty()) loose_ += p.bytes.size();
      out.push_back(std::move(p.bytes));
    }
    co_return out;
  }

  env::awaitable<result<>> add(std::string piece) override {
    const std::size_t size = piece.size();
    CO_TRY(co_await write("", std::move(piece)));
    loose_ += size;
    co_return result<>{};
  }

  env::awaitable<result<>> replace(std::string whole) override {
    const std::size_t before = loose_;
    CO_TRY_LET(std::string others, co_await disk_.known());
    CO_TRY(co_await write(std::move(others), std::move(whole)));
    loose_ -= before;
    co_return result<>{};
  }

  std::size_t loose_bytes() const override { return loose_; }

 private:
  env::awaitable<result<>> write(std::string holds, std::string bytes) {
    std::vector<checkpoint_entry> one(1);
    one[0].id = piece_id(writer_, ++last_);
    one[0].holds = std::move(holds);
    one[0].bytes = std::move(bytes);
    co_return co_await disk_.add(std::move(one));
  }

  journal_disk disk_;
  std::uint64_t writer_;
  std::uint64_t last_ = 0;
  std::size_t loose_ = 0;
};

}  // namespace

std::unique_ptr<state_journal> open_local_journal(env::environment env,
                                                  const std::string& directory) {
  return std::make_unique<local_journal>(env, directory);
}

}  // namespace oklog::node
