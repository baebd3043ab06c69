<?xml version="1.0" encoding="UTF-8"?>
<!-- The file operations of this module. pom.xml calls the targets. -->
<project name="store-dist">
  <property name="module" location="${basedir}"/>
  <property name="build" location="${project.build.directory}"/>
  <property name="checkout" location="${module}/.."/>
  <property name="layout" location="${build}/store"/>

  <!-- The unpacked installation. It holds the jars that the modules have collected, so it is the same code as in a checkout. -->
  <target name="layout">
    <delete dir="${layout}"/>
    <!-- Packages of an earlier build must not be mistaken for packages of this one. -->
    <delete dir="${build}/packages"/>
    <copy todir="${layout}">
      <fileset dir="${module}/src/layout"/>
      <fileset dir="${checkout}" includes="bin/store,LICENSE,NOTICE"/>
    </copy>
    <copy todir="${layout}/conf">
      <fileset dir="${checkout}/deploy" includes="systemd/*,prometheus/*,grafana/*" excludes="**/*-test.yml"/>
    </copy>
    <copy todir="${layout}/lib/server">
      <fileset dir="${checkout}/store-server/target/dist/lib" includes="*.jar"/>
    </copy>
    <copy todir="${layout}/lib">
      <fileset dir="${checkout}/store-cli/target/dist" includes="lib*/*.jar"/>
      <globmapper from="lib*" to="cli*"/>
    </copy>
    <chmod dir="${layout}/bin" includes="*" perm="755"/>

    <!-- The launcher uses a class archive only with the build that it was made from. -->
    <checksum algorithm="SHA-256" totalproperty="build.id" todir="${build}/checksums" forceoverwrite="true">
      <fileset dir="${layout}/lib" includes="*/store-*.jar"/>
    </checksum>
    <echo file="${layout}/lib/build-id" message="${build.id}&#10;"/>
  </target>
</project>
