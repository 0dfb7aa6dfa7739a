"""Runs nginx on a free local port, with a server configuration that the test provides."""
import shutil
import subprocess

import oklog
from access.proxy_test import accepts

CONFIGURATION = """
daemon off;
pid {where}/nginx.pid;
error_log {where}/nginx.log;
events {{}}
http {{
  access_log {where}/access.log;
  client_body_buffer_size 8m;  # The workers have no permission to write temporary files here.
  proxy_max_temp_file_size 0;
  client_body_temp_path {where}/body;
  proxy_temp_path {where}/proxy;
  fastcgi_temp_path {where}/fastcgi;
  uwsgi_temp_path {where}/uwsgi;
  scgi_temp_path {where}/scgi;
  {before}
  server {{
    listen {address};
    {server}
  }}
}}
"""


def start(case: oklog.Case, server: str, before: str = "") -> str:
    """Starts nginx for the duration of the test and returns its address. `before` contains directives that belong
    outside the server block, such as a map."""
    address = oklog.free_address()
    path = case.where + "/nginx.conf"
    with open(path, "w", encoding="ascii") as f:
        f.write(CONFIGURATION.format(where=case.where, address=address, server=server, before=before))
    program = shutil.which("nginx") or "/usr/sbin/nginx"
    # Until it has read its configuration, nginx writes to its compiled-in log file.
    process = subprocess.Popen([program, "-p", case.where, "-c", path], stderr=subprocess.DEVNULL)
    case.addCleanup(process.wait, oklog.PATIENCE)  # nginx stops its workers before it exits.
    case.addCleanup(process.terminate)
    oklog.until(lambda: accepts(address), "nginx")
    return address
