// A simulated disk that sends change notifications like the kernel, and counts its operations.
#pragma once

#include <map>
#include <set>
#include <string>
#include <utility>

#include "oklog/env/watch.h"
#include "testing/sim/world.h"

namespace oklog::input {

class told_disk final : public env::filesystem {
 public:
  explicit told_disk(sim::host& host) : host_(host) {}

  // Returns the machine's environment, with this disk as its filesystem.
  env::environment env() {
    env::environment e = host_.env();
    return {e.clock, *this, e.net, e.loop, e.random, e.log, e.self};
  }
  // Returns the number of operations so far.
  std::uint64_t asked() const { return asked_; }
  void set_writer(const std::string& path, bool there) {
    if (there) {
      written_.insert(path);
    } else {
      written_.erase(path);
    }
  }
  // Snapshots cannot show the order of changes, so a test that needs events must announce them.
  void announce(env::dir_changes::event::kind is, const std::string& path,
                const std::string& from = "", bool is_directory = false) {
    const auto entry_for = [this](const std::string& name) {
      const std::string directory = name.substr(0, name.rfind('/'));
      if (!watched_.contains(directory)) return env::dir_changes::entry();
      return env::dir_changes::entry{directory, name.substr(directory.size() + 1)};
    };
    const env::dir_changes::entry at = entry_for(path);
    if (at.directory.empty()) return;
    announced_.events.push_back({is, at, entry_for(from), is_directory});
    announced_.entries.push_back(at);
  }
  // Drops the events that were announced and not yet taken, like a queue that overflows.
  void overflow() { announced_ = {.entries = {}, .events = {}, .missed = true}; }

  result<std::unique_ptr<env::file>> open_read(const std::string& path) override {
    return disk().open_read(path);
  }
  result<env::file_facts> facts_of(const std::string& path) override {
    return disk().facts_of(path);
  }
  result<std::unique_ptr<env::file>> create(const std::string& path) override {
    return disk().create(path);
  }
  result<std::unique_ptr<env::file>> open_append(const std::string& path) override {
    return disk().open_append(path);
  }
  result<> rename(const std::string& from, const std::string& to) override {
    return disk().rename(from, to);
  }
  result<> remove(const std::string& path) override { return disk().remove(path); }
  result<> sync_dir(const std::string& path) override { return disk().sync_dir(path); }
  result<> make_dirs(const std::string& path) override { return disk().make_dirs(path); }
  result<std::vector<env::dir_entry>> list(const std::string& path) override {
    return disk().list(path);
  }
  result<env::disk_space> space(const std::string& path) override { return disk().space(path); }
  result<bool> readable_by_others(const std::string& path) override {
    return disk().readable_by_others(path);
  }
  result<std::unique_ptr<env::file_lock>> lock(const std::string& path) override {
    return disk().lock(path);
  }
  std::unique_ptr<env::dir_watch> watch_directories(env::scheduler& loop) override {
    return std::make_unique<watch>(*this, loop);
  }

 private:
  using seen_files = std::map<std::string, std::tuple<std::uint64_t, std::uint64_t, wall_time>>;

  // Detects changes by comparing successive snapshots of the watched directories.
  class watch final : public env::dir_watch {
   public:
    watch(told_disk& of, env::scheduler& loop) : of_(of), loop_(loop) {
      of_.watched_.clear();
      of_.announced_ = {};
    }
    bool add(const std::string& directory) override {
      if (!of_.host_.disk().facts_of(directory)) return false;
      seen_.try_emplace(directory, of_.look_at(directory));
      of_.watched_.insert(directory);
      return true;
    }
    void remove(const std::string& directory) override {
      seen_.erase(directory);
      of_.watched_.erase(directory);
    }
    bool may_be_written(const std::string& path) override { return of_.written_.contains(path); }
    env::awaitable<void> wait(duration limit) override { return loop_.sleep(limit); }
    env::dir_changes take() override {
      env::dir_changes out = std::exchange(of_.announced_, {});
      for (auto at = seen_.begin(); at != seen_.end();) {
        const std::string& directory = at->first;
        seen_files now = of_.look_at(directory);
        for (const auto& [name, facts] : now) {
          const auto before = at->second.find(name);
          if (before == at->second.end() || before->second != facts) {
            out.entries.push_back({directory, name});
          }
        }
        for (const auto& [name, facts] : at->second) {
          if (!now.contains(name)) out.entries.push_back({directory, name});
        }
        at->second = std::move(now);
        const bool gone = !of_.host_.disk().facts_of(directory);
        if (gone) out.entries.push_back({directory, ""});
        if (gone) of_.watched_.erase(directory);
        at = gone ? seen_.erase(at) : std::next(at);
      }
      return out;
    }

   private:
    told_disk& of_;
    env::scheduler& loop_;
    std::map<std::string, seen_files> seen_;
  };

  sim::disk& disk() {
    ++asked_;
    return host_.disk();
  }
  seen_files look_at(const std::string& directory) {
    seen_files out;
    const auto entries = host_.disk().list(directory);
    if (!entries) return out;
    for (const env::dir_entry& e : *entries) {
      const auto facts = host_.disk().facts_of(directory + "/" + e.name);
      if (facts) out[e.name] = {facts->inode, facts->bytes, facts->modified};
    }
    return out;
  }

  sim::host& host_;
  std::set<std::string> written_;
  std::set<std::string> watched_;
  env::dir_changes announced_;
  std::uint64_t asked_ = 0;
};

}  // namespace oklog::input
