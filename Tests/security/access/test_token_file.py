from harness.operating import run


def test_a_token_file_counts_beside_a_data_directory(site, roost, tmp_path):
    data, wrong = site.nodes[0].folder / "data", tmp_path / "token"
    wrong.write_text("0" * 64)
    run(roost, "user", "list", "--data", data, "--token-file", data / "admin-token")
    assert "token" in run(roost, "user", "list", "--data", data, "--token-file", wrong, code=1)
