
#include <string>
#include <vector>

#include "cmd/oklog/flag_places.h"
#include "oklog/input/machine.h"

#include "cmd/oklog/forward/input_options.h"

namespace oklog::cmd {
namespace {

class machine_option final : public input_option {
 public:
  void declare(flags& to) override {
    to.add("host.interval", host_interval_,
           "log this machine's CPU, memory, disk and network usage at this interval, such as 10s "
           "(0: never)");
    to.add(
        "socket", sockets_,
        "accept lines from local programs on this port (repeatable). tcp://:5140 and udp://:5140 "
        "listen only on 127.0.0.1; add an IP address to accept lines from other machines");
    to.add("exec", commands_,
           "run this command with /bin/sh, read its output, and run it again after it exits "
           "(repeatable)");
    to.add("exec.interval", exec_interval_, "how long to wait before running a command again");
  }

  bool wanted() const override {
    return host_interval_ > duration::zero() || !sockets_.empty() || !commands_.empty();
  }

  bool may_give_label(std::string_view name) const override { return name == source_label; }

  result<inputs> make(env::environment env, agent_place& /*place*/) override {
    inputs out;
    if (host_interval_ > duration::zero()) {
      TRY(check_interval("-host.interval", host_interval_));
      out.push_back(input::make_host_input(env, {host_interval_}));
    }
    for (const std::string& text : sockets_) {
      auto socket = input::parse_socket(text);
      if (!socket) return at_flag("socket", socket.error(), text);
      out.push_back(input::make_socket_input(env, std::move(*socket)));
    }
    if (!commands_.empty()) {
      TRY(check_interval("-exec.interval", exec_interval_));
    }
    for (const std::string& command : commands_) {
      if (command.empty()) return invalid_flag("exec", "-exec: the command is empty");
      out.push_back(input::make_exec_input(env, {command, exec_interval_}));
    }
    return out;
  }

 private:
  static result<> check_interval(const std::string& flag, duration interval) {
    if (interval >= input::machine_interval_min) return {};
    return invalid_flag(flag.substr(1), flag + ": must be at least a second");
  }

  duration host_interval_{};
  std::vector<std::string> sockets_;
  std::vector<std::string> commands_;
  duration exec_interval_ = std::chrono::seconds(10);
};

}  // namespace

std::unique_ptr<input_option> make_machine_option() {
  return std::make_unique<machine_option>();
}

}  // namespace oklog::cmd
