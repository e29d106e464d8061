# shellcheck shell=bash
# Makes the JavaScript package from the modules that the page runs. It needs neither Swift nor Node. Sourced by
# cluster/package.

npm_parts=(account api device encryption files history languages/text.js library node protocol session)

# Prints the version that `roost --version` has.
source_version() {
    sed -n 's/.*let text: String = "\([^"]*\)".*/\1/p' \
        "${root:?}/Sources/Server/Machines/RoostServerCore/RoostVersion.swift" | grep .
}

# build_npm FOLDER FILE
build_npm() {
    mkdir -p "$1/package"
    tar -C "${root:?}/Sources/Web" -c --exclude modules.d.ts "${npm_parts[@]}" | tar -C "$1/package" -x
    sed "s/VERSION/${version:?}/" "$root/cluster/packaging/npm/package.json" >"$1/package/package.json"
    cp "$root/LICENSE" "$1/package/LICENSE"
    cp "$root/Sources/Docs/Apps/JavaScript.md" "$1/package/README.md"
    tar -C "$1" -c --sort name --mtime "@$SOURCE_DATE_EPOCH" --owner 0 --group 0 --numeric-owner \
        --mode a=rX,u+w package | gzip -9n >"$2"
}
