#include "input/journal/journal_service.h"

#include <algorithm>
#include <array>

#include "oklog/base/text.h"

namespace oklog::input {
namespace {

// These programs run other people's code, so their names say nothing about the service.
constexpr auto launcher_names = std::to_array<std::string_view>({"bash",
                                                                 "bun",
                                                                 "bundle",
                                                                 "cargo",
                                                                 "celery",
                                                                 "conda",
                                                                 "daphne",
                                                                 "dash",
                                                                 "deno",
                                                                 "docker",
                                                                 "docker-compose",
                                                                 "dotnet",
                                                                 "elixir",
                                                                 "entrypoint",
                                                                 "env",
                                                                 "erl",
                                                                 "fastapi",
                                                                 "flask",
                                                                 "flock",
                                                                 "go",
                                                                 "gradle",
                                                                 "gradlew",
                                                                 "granian",
                                                                 "gunicorn",
                                                                 "hypercorn",
                                                                 "java",
                                                                 "jruby",
                                                                 "ksh",
                                                                 "lua",
                                                                 "luajit",
                                                                 "main",
                                                                 "mix",
                                                                 "mono",
                                                                 "mvn",
                                                                 "nice",
                                                                 "node",
                                                                 "nodejs",
                                                                 "nodemon",
                                                                 "nohup",
                                                                 "npm",
                                                                 "npx",
                                                                 "perl",
                                                                 "php",
                                                                 "pipenv",
                                                                 "pm2-runtime",
                                                                 "pnpm",
                                                                 "podman",
                                                                 "podman-compose",
                                                                 "poetry",
                                                                 "puma",
                                                                 "pwsh",
                                                                 "pypy",
                                                                 "python",
                                                                 "rails",
                                                                 "rake",
                                                                 "Rscript",
                                                                 "ruby",
                                                                 "run",
                                                                 "sh",
                                                                 "sidekiq",
                                                                 "start",
                                                                 "streamlit",
                                                                 "ts-node",
                                                                 "tsx",
                                                                 "unicorn",
                                                                 "uv",
                                                                 "uvicorn",
                                                                 "uwsgi",
                                                                 "waitress-serve",
                                                                 "yarn",
                                                                 "zsh"});
constexpr auto script_suffixes = std::to_array<std::string_view>(
    {".bash", ".cjs", ".jar", ".js", ".mjs", ".php", ".pl", ".py", ".rb", ".sh", ".ts"});

bool is_launcher(const journal_entry& entry) {
  std::string_view program = entry.find("SYSLOG_IDENTIFIER");
  program.remove_prefix(program.rfind('/') + 1);
  if (std::ranges::count(launcher_names, trim_right(program, "0123456789.-")) > 0) return true;
  // A script that logs through syslog, as a cron job does, has chosen its name itself.
  return entry.find("_TRANSPORT") == "stdout" &&
         std::ranges::any_of(script_suffixes,
                             [program](std::string_view end) { return program.ends_with(end); });
}

// Matches the names that systemd-run generates, such as run-u12, run-p40-i41 and run-r3f9c.
bool is_generated_unit(std::string_view name) {
  constexpr std::string_view prefix = "run-";
  if (!name.starts_with(prefix)) return false;
  name.remove_prefix(prefix.size());
  return name.find_first_not_of("0123456789abcdefipru-") == name.npos &&
         std::ranges::any_of(name, is_digit);
}

}  // namespace

std::string_view service_of_unit(const journal_entry& entry, std::string_view source) {
  constexpr std::string_view type = ".service";
  if (!source.ends_with(type) || !entry.find("CONTAINER_ID").empty()) return {};
  const std::string_view name =
      source.substr(0, std::min(source.find('@'), source.size() - type.size()));
  const bool is_better =
      is_launcher(entry) && !is_generated_unit(name) && name != entry.find("SYSLOG_IDENTIFIER");
  return is_better ? name : std::string_view();
}

}  // namespace oklog::input
