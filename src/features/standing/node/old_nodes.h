// Keeps alerts and managed outputs away from nodes that would misinterpret them (rule K30).
//
// A node built from commit d87743d ignores search= and extract=, so newer nodes never hand it a job
// that uses them (job_scheduler.h). That node would still start the job if no peer responded, so
// the job's query also gets a marker that it cannot parse. Nodes built from 11d3a88d cannot parse
// the marker either, so it is added only once a d87743d node appears.
#pragma once

#include "node/cluster/membership.h"
#include "node/cluster/new_formats.h"
#include "node/documents/document_keeper.h"

namespace oklog::node {

// Returns true if a node that predates search= would run the job on the wrong lines.
bool is_misread_by_old_nodes(const document::title& of, std::string_view text);
// Returns the name of an output setting that version 0.4.0 does not support, or an empty string.
std::string_view newer_output_setting(std::string_view transfer);
// Rejects an alert, receiver or managed output if any node does not support one of its receivers,
// settings or placeholders. A paused job is always accepted.
result<> check_nodes_notify(std::string_view text, const new_formats& formats);
// Returns true if the node's version would run the job correctly.
bool understands_job(const cluster::member& m, const document::title& of, std::string_view text);
// Returns true if the node's version assigns jobs only to nodes that support them.
bool knows_old_nodes(const cluster::member& m);
// Returns true if any store in service predates search=.
bool has_misreading_store(const membership& members);
// Marks all jobs that a store without search= would misinterpret. Errors: io, no_space, cancelled.
env::awaitable<result<>> mark_misread_jobs(document_keeper& documents, const membership& members);

}  // namespace oklog::node
