<!-- Only the address and the file system are monitored, so nothing notices when nginx dies. -->
<configuration>
  <resources>
    <group id="web">
      <primitive id="vip" class="ocf" provider="heartbeat" type="IPaddr2">
        <operations><op id="vip-monitor" name="monitor" interval="5s"/></operations>
      </primitive>
      <primitive id="files" class="ocf" provider="heartbeat" type="Filesystem">
        <operations><op id="files-monitor" name="monitor" interval="5s"/></operations>
      </primitive>
      <primitive id="nginx" class="systemd" type="nginx"/>
    </group>
  </resources>
</configuration>
