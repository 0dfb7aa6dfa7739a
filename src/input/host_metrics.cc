#include "input/host_metrics.h"

#include <algorithm>
#include <cstdio>
#include <set>
#include <sstream>

#include "oklog/base/text.h"

namespace oklog::input {
namespace {

constexpr std::size_t proc_file_bytes_max = std::size_t{1} << 20;
constexpr std::size_t proc_part_bytes = std::size_t{64} * 1024;
constexpr std::uint64_t sector_bytes = 512;  // /proc/diskstats uses this size for every disk.
constexpr std::size_t listed_max = 100;      // Applies to disks, interfaces and mounts.

// Reads until the end of the file, because files in /proc report a size of 0.
std::string text_of(env::filesystem& fs, const std::string& path, std::string& error) {
  std::string text;
  const auto file = fs.open_given(path);
  std::string part(proc_part_bytes, '\0');
  while (file && text.size() < proc_file_bytes_max) {
    const auto n = (*file)->read_at(text.size(), part.data(), part.size());
    if (!n || *n == 0) break;
    text.append(part, 0, *n);
  }
  if (text.empty() && error.empty()) error = path + " cannot be read";
  return text;
}

void read_processor(const std::string& text, host_sample& to) {
  std::istringstream lines(text);
  for (std::string line; std::getline(lines, line) && line.starts_with("cpu");) {
    if (line.size() > 3 && line[3] != ' ') {
      ++to.cores;
      continue;
    }
    std::istringstream in(line.substr(3));
    std::uint64_t nice = 0;
    std::uint64_t irq = 0;
    std::uint64_t softirq = 0;
    host_sample::processor_time& p = to.processor;
    in >> p.user >> nice >> p.system >> p.idle >> p.waiting >> irq >> softirq >> p.taken;
    p.user += nice;
    p.system += irq + softirq;
  }
}

void read_memory(const std::string& text, host_sample& to) {
  const std::pair<std::string_view, std::uint64_t*> wanted[] = {
      {"MemTotal:", &to.memory_bytes},
      {"MemAvailable:", &to.available_bytes},
      {"SwapTotal:", &to.swap_bytes},
      {"SwapFree:", &to.free_swap_bytes}};
  std::istringstream lines(text);
  for (std::string line; std::getline(lines, line);) {
    std::istringstream in(line);
    std::string name;
    std::uint64_t kib = 0;
    in >> name >> kib;
    for (const auto& [known, value] : wanted) {
      if (name == known) *value = kib * 1024;
    }
  }
}

// Reads the counters of whole disks and ignores their partitions.
void read_disks(const std::string& text, const std::set<std::string>& whole, host_sample& to) {
  std::istringstream lines(text);
  for (std::string line; std::getline(lines, line) && to.disks.size() < listed_max;) {
    std::istringstream in(line);
    std::uint64_t n[11] = {};  // The columns that follow the device name.
    std::string major;
    std::string minor;
    std::string name;
    in >> major >> minor >> name;
    for (std::uint64_t& one : n) in >> one;
    if (!whole.contains(name) || n[0] + n[4] == 0) continue;
    to.disks[name] = {n[2] * sector_bytes, n[6] * sector_bytes, n[9]};
  }
}

void read_networks(const std::string& text, host_sample& to) {
  std::istringstream lines(text);
  for (std::string line; std::getline(lines, line) && to.networks.size() < listed_max;) {
    const std::size_t colon = line.find(':');
    if (colon == line.npos) continue;  // Skip the header lines.
    const std::string name(trim_left(std::string_view(line).substr(0, colon), " "));
    if (name == "lo" || name.starts_with("veth")) continue;
    std::istringstream in(line.substr(colon + 1));
    std::uint64_t n[11] = {};
    for (std::uint64_t& one : n) in >> one;
    to.networks[name] = {n[0], n[8], n[2] + n[10]};
  }
}

// The kernel writes a space as \040.
std::string mount_point(const std::string& text) {
  std::string out;
  for (std::size_t i = 0; i < text.size(); ++i) {
    if (text.compare(i, 4, "\\040") == 0) {
      out += ' ';
      i += 3;
    } else {
      out += text[i];
    }
  }
  return out;
}

void read_rooms(env::filesystem& fs, const std::string& text, host_sample& to) {
  std::set<std::string> seen;
  std::istringstream lines(text);
  for (std::string line; std::getline(lines, line) && to.rooms.size() < listed_max;) {
    std::istringstream in(line);
    std::string device;
    std::string mount;
    in >> device >> mount;
    const bool disk = device.starts_with("/dev/") && !device.starts_with("/dev/loop");
    if (!disk && mount != "/") continue;
    if (!seen.insert(device).second) continue;
    const std::string at = mount_point(mount);
    const auto space = fs.space(at);
    if (space && space->total_bytes > 0) to.rooms.push_back({at, *space});
  }
}

std::string percent(double part, double whole) {
  char text[32];
  std::snprintf(text, sizeof text, "%.1f", whole > 0 ? 100 * std::max(0.0, part) / whole : 0.0);
  return text;
}

double grown(std::uint64_t before, std::uint64_t now) {
  return now > before ? static_cast<double>(now - before) : 0;
}

std::string rate(std::uint64_t before, std::uint64_t now, double seconds) {
  const double each = seconds > 0 ? grown(before, now) / seconds : 0;
  return std::to_string(static_cast<std::uint64_t>(each));
}

// Quotes a value for logfmt.
std::string word(const std::string& text) {
  if (text.find_first_of(" \"=") == text.npos) return text;
  std::string out = "\"";
  for (const char c : text) {
    if (c == '"' || c == '\\') out += '\\';
    out += c;
  }
  return out + "\"";
}

std::string processor_line(const host_sample& before, const host_sample& now) {
  const host_sample::processor_time& a = before.processor;
  const host_sample::processor_time& b = now.processor;
  const double all = grown(a.all(), b.all());
  const double idle = grown(a.idle, b.idle) + grown(a.waiting, b.waiting);
  std::string out = "metric=processor busy_percent=" + percent(all - idle, all) +
                    " user_percent=" + percent(grown(a.user, b.user), all) +
                    " system_percent=" + percent(grown(a.system, b.system), all) +
                    " disk_wait_percent=" + percent(grown(a.waiting, b.waiting), all) +
                    " cores=" + std::to_string(now.cores);
  if (!now.load.empty()) out += " load=" + now.load;
  return out;
}

std::string memory_line(const host_sample& now) {
  const std::uint64_t used = now.memory_bytes - std::min(now.memory_bytes, now.available_bytes);
  const std::uint64_t swapped = now.swap_bytes - std::min(now.swap_bytes, now.free_swap_bytes);
  return "metric=memory used_percent=" +
         percent(static_cast<double>(used), static_cast<double>(now.memory_bytes)) +
         " used_bytes=" + std::to_string(used) +
         " total_bytes=" + std::to_string(now.memory_bytes) +
         " swap_used_bytes=" + std::to_string(swapped);
}

}  // namespace

host_sample look_at_host(env::filesystem& fs) {
  host_sample s;
  read_processor(text_of(fs, "/proc/stat", s.error), s);
  read_memory(text_of(fs, "/proc/meminfo", s.error), s);
  std::string optional;  // Errors are ignored because containers may lack these files.
  const std::string load = text_of(fs, "/proc/loadavg", optional);
  s.load = load.substr(0, load.find(' '));
  std::set<std::string> whole;
  const auto blocks = fs.list("/sys/block");
  for (const env::dir_entry& e : blocks ? *blocks : std::vector<env::dir_entry>()) {
    if (!e.name.starts_with("loop") && !e.name.starts_with("ram")) whole.insert(e.name);
  }
  read_disks(text_of(fs, "/proc/diskstats", optional), whole, s);
  read_networks(text_of(fs, "/proc/net/dev", optional), s);
  read_rooms(fs, text_of(fs, "/proc/self/mounts", optional), s);
  return s;
}

std::vector<std::string> host_lines(const host_sample& before, const host_sample& now,
                                    double seconds) {
  std::vector<std::string> out;
  if (now.processor.all() > 0) out.push_back(processor_line(before, now));
  if (now.memory_bytes > 0) out.push_back(memory_line(now));
  for (const host_sample::mount_space& r : now.rooms) {
    const auto used = static_cast<double>(r.space.used_bytes);  // Calculated as in df.
    out.push_back("metric=disk mount=" + word(r.mount) +
                  " used_percent=" + percent(used, used + static_cast<double>(r.space.free_bytes)) +
                  " free_bytes=" + std::to_string(r.space.free_bytes) +
                  " total_bytes=" + std::to_string(r.space.total_bytes));
  }
  for (const auto& [name, d] : now.disks) {
    const auto found = before.disks.find(name);
    const host_sample::disk_traffic& b = found == before.disks.end() ? d : found->second;
    out.push_back("metric=disk_traffic device=" + word(name) +
                  " read_bytes_per_second=" + rate(b.read_bytes, d.read_bytes, seconds) +
                  " written_bytes_per_second=" + rate(b.written_bytes, d.written_bytes, seconds) +
                  " busy_percent=" + percent(grown(b.busy_ms, d.busy_ms), 1000 * seconds));
  }
  for (const auto& [name, n] : now.networks) {
    const auto found = before.networks.find(name);
    const host_sample::network_traffic& b = found == before.networks.end() ? n : found->second;
    out.push_back("metric=network interface=" + word(name) + " received_bytes_per_second=" +
                  rate(b.received_bytes, n.received_bytes, seconds) +
                  " sent_bytes_per_second=" + rate(b.sent_bytes, n.sent_bytes, seconds) +
                  " errors=" + std::to_string(n.errors));
  }
  return out;
}

}  // namespace oklog::input
