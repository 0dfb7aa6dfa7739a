// The subcommands. Each takes the arguments behind its name and returns the process's exit code.
#pragma once

#include <string>
#include <vector>

namespace oklog::cmd {

int run_agents(const std::vector<std::string>& args);
int run_alert(const std::vector<std::string>& args);
int run_case(const std::vector<std::string>& args);
int run_cat(const std::vector<std::string>& args);
int run_drain(const std::vector<std::string>& args);
int run_fields(const std::vector<std::string>& args);
int run_formats(const std::vector<std::string>& args);
int run_forward(const std::vector<std::string>& args);
int run_import(const std::vector<std::string>& args);
int run_ingest(const std::vector<std::string>& args);
int run_store(const std::vector<std::string>& args);
int run_ingeststore(const std::vector<std::string>& args);
int run_query(const std::vector<std::string>& args);
int run_grep(const std::vector<std::string>& args);
int run_erase(const std::vector<std::string>& args);
int run_drop(const std::vector<std::string>& args);
int run_keep(const std::vector<std::string>& args);
int run_config(const std::vector<std::string>& args);
int run_labels(const std::vector<std::string>& args);
int run_login(const std::vector<std::string>& args);
int run_logout(const std::vector<std::string>& args);
int run_logs(const std::vector<std::string>& args);
int run_mcp(const std::vector<std::string>& args);
int run_changes(const std::vector<std::string>& args);
int run_patterns(const std::vector<std::string>& args);
int run_tail(const std::vector<std::string>& args);
int run_topics(const std::vector<std::string>& args);
int run_stream(const std::vector<std::string>& args);
int run_testsvc(const std::vector<std::string>& args);
int run_bucket(const std::vector<std::string>& args);
int run_forget(const std::vector<std::string>& args);
int run_members(const std::vector<std::string>& args);
int run_status(const std::vector<std::string>& args);
int run_health(const std::vector<std::string>& args);
int run_tls(const std::vector<std::string>& args);
int run_segment(const std::vector<std::string>& args);
int run_restore(const std::vector<std::string>& args);
int run_standing(const std::vector<std::string>& args);
int run_transfer(const std::vector<std::string>& args);
int run_token(const std::vector<std::string>& args);
int run_verify(const std::vector<std::string>& args);
int run_backup(const std::vector<std::string>& args);

// Returns the index of the first argument that is neither a flag of `oklog output run` nor its
// value, or args.size() if there is none.
std::size_t first_word_of_transfer(const std::vector<std::string>& args);

}  // namespace oklog::cmd
