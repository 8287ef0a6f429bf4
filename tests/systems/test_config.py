"""The JSON result of a run with --config. config.txt has what is printed."""


def test_the_result_lists_the_files_their_changes_and_the_settings(cli):
    cli.write("main.conf", "timeout=5 s\n")
    cli.write("my more.conf", "motto=none\n")
    files = "--config main.conf --config 'my more.conf'"
    run = cli.run(f"{files} -- tests/systems/configured.sh", "0s end")
    config = run["config"]

    assert config["files"] == ["main.conf", "my more.conf"]
    assert len(config["replaced"]) == 4
    assert config["left_out"] == [{"file": "main.conf", "name": "notify", "reason": "command"}]
    assert run["settings"][0] == {"name": "timeout", "value": "5 s", "source": "read"}
